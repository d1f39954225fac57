format: 1
configuration:
  link.0000000000000001.2.weight: "7"
  name.host.00-00-00-00-00-02: printer
  name.switch.0000000000000001: core
apps:
  acl:
    running: true
    settings:
      rules:
        - deny dst=10.0.9.1
  balancer:
    running: false
  dhcp:
    running: false
  forwarding:
    running: true
  fragments:
    running: true
  intents:
    running: false
  learning-switch:
    running: false
  limits:
    running: true
    settings:
      limits:
        - host=h4 kbps=20000
  mirror:
    running: false
  port-security:
    running: false
  proxy-arp:
    running: false
  reactive:
    running: false
  router:
    running: true
    settings:
      routes:
        - "192.168.0.0/16 via=172.16.1.1"
      subnets:
        - "172.16.1.254/24"
  segments:
    running: false
  traffic-engineering:
    running: false
intents:
  py:
    type: host-to-host
    a: "00:00:00:00:00:03"
    b: "00:00:00:00:00:04"
    vlan: 0
    protect: false
    avoidSwitches: []
    avoidLinks: []
    bandwidthMbps: 0
  web:
    type: host-to-host
    a: "00:00:00:00:00:01"
    b: "00:00:00:00:00:02"
    vlan: 0
    protect: false
    avoidSwitches: []
    avoidLinks: []
    bandwidthMbps: 0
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
        gotoTable: 20
        owner: cli
      - table: 15
        priority: 10
        match: ip,reg9=1
        actions: drop
        owner: cli
  "0000000000000003":
    flows:
      - table: 5
        priority: 7
        match: udp
        actions: drop
        gotoTable: 52
        owner: cli
      - table: 52
        priority: 7
        match: udp,udp_dst=53
        actions: drop
        gotoTable: 60
        owner: cli
      - table: 60
        priority: 7
        match: udp
        actions: drop
        owner: cli
