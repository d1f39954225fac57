format: 1
configuration:
  name.host.00-00-00-00-00-02: web
apps:
  acl:
    running: true
    settings:
      rules:
        - "deny dst=web@10.0.0.2 proto=udp"
  balancer:
    running: false
  dhcp:
    running: false
  forwarding:
    running: true
  fragments:
    running: true
  intents:
    running: true
  learning-switch:
    running: false
  limits:
    running: false
  mirror:
    running: false
  port-security:
    running: false
  proxy-arp:
    running: false
  reactive:
    running: false
  router:
    running: false
  segments:
    running: false
  traffic-engineering:
    running: false
intents:
  pair:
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
    groups:
      "7":
        type: all
        buckets:
          - weight: 0
            actions:
              - output:1
          - weight: 0
            actions:
              - output:2
        owner: python
    flows:
      - table: 5
        priority: 200
        match: tcp,tcp_dst=23
        actions: drop
        owner: cli
  "0000000000000002":
    meters:
      "3":
        unit: kbps
        rate: 1000
        burst: 0
        owner: python
