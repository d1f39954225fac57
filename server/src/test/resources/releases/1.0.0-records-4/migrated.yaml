routes:
  "192.0.2.0/24": "172.16.1.2"
maps:
  portal:
    users:
      ann: "\"Z\\u00fcrich\""
switches:
  "0000000000000001":
    meters:
      "3":
        unit: kbps
        rate: 500
        burst: 0
        owner: rest
    groups:
      "7":
        type: all
        buckets:
          - weight: 0
            actions:
              - output:1
        owner: rest
  "0000000000000002":
    flows:
      - priority: 32768
        match: icmp,ip_src=10.0.0.2,ip_dst=10.0.0.4
        actions: drop
        owner: cli
      - priority: 32768
        match: udp,ip_src=10.0.0.2,ip_dst=10.0.0.4
        actions: drop
        owner: cli
      - table: 5
        priority: 200
        match: ip,ip_src=10.0.0.2,ip_dst=10.0.0.3
        actions: drop
        gotoTable: 60
        owner: cli
      - table: 15
        priority: 10
        match: ip,reg9=1
        actions: drop
        owner: cli
      - table: 60
        priority: 10
        match: ip
        actions: drop
        owner: cli
  "0000000000000003":
    flows:
      - table: 5
        priority: 7
        match: udp
        actions: drop
        gotoTable: 60
        owner: cli
      - table: 60
        priority: 7
        match: udp,udp_dst=53
        actions: drop
        gotoTable: 61
        owner: cli
      - table: 61
        priority: 7
        match: udp
        actions: drop
        owner: cli
