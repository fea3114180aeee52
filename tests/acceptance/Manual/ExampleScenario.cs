namespace Orchestrator.Tests.Acceptance.Manual;

/// <summary>The prose about the commands of a head that contain these words.</summary>
/// <param name="Shows">A pattern that their output has.</param>
internal sealed record ExampleStep(string Words, string Shows = "")
{
    /// <summary>The command only looks, so it is repeated until it shows the pattern.</summary>
    internal bool IsRepeated { get; init; }

    internal int ExitCode { get; init; }

    /// <summary>It runs on a terminal, and its question gets a yes.</summary>
    internal bool Asks { get; init; }

    /// <summary>A command for the things that the reader has done by then.</summary>
    internal string? Before { get; init; }

    /// <summary>A text that stands for a value of the reader's own, and that value in the shell's words.</summary>
    internal (string Text, string Value)? Placeholder { get; init; }

    internal bool Matches(string line) => line.Contains(Words, StringComparison.Ordinal);

    internal string Translate(string line) => Placeholder is var (text, value) ? line.Replace(text, value, StringComparison.Ordinal) : line;
}

/// <summary>The prose of an example's head. A file without a scenario runs on one node, and its commands must succeed.</summary>
internal sealed record ExampleScenario(params ExampleStep[] Steps)
{
    private static readonly (string, string) Time = ("'2027-01-04 09:30:00+00'", "\"$(cat time)\"");

    private static readonly (string, string) Node =
        ("NODE", "'$(ip -6 -o address show scope global | awk -F '[ /]+' '{ print $4; exit }')'");

    internal static Dictionary<string, ExampleScenario> ByFile { get; } = new(StringComparer.Ordinal)
    {
        ["agent.yml"] = new() { Hosts = 2, Check = ("orch service ls", "global +2/2") },
        ["autoscale.yml"] = new(Looks("service ls", "0/0"), Looks("curl", "Hello from"), Looks("service ps", "a request has arrived")),
        ["cluster-volume.yml"] = new() { SkipReason = "needs the CSI plugin of a storage system" },
        ["dashboard.yml"] = new(Looks("curl", "(?i)<!doctype html"))
        {
            SkipReason = File.Exists($"{OrchBinary.Path}.dll") ? "needs the release binary, which runs without its assemblies" : null,
        },
        ["database.yml"] = new(
            Looks("volume ls", "db_data"), Looks("service logs", "found [1-9]"),
            new("lab stop") { Before = "until orch volume ls | grep -q 'db_data .* 1/1'; do sleep 1; done" },
            Looks("service ps", @"host[12] +Running +Running"), new("volume restore") { Asks = true })
        {
            Hosts = 3,
        },
        ["devices.yml"] = new(Looks("service ps", "(?=.*Pending)(.*Running +Running){2}"), Looks("service logs", "(?=.*gpu0).*gpu1")),
        ["etcd.yml"] = new(Looks("endpoint status", "(:2379.*){3}")),
        ["hello.yml"] = new(Looks("curl", "Hello from")),
        ["hello.route.yml"] = new(Looks("curl", "Hello from")),
        ["hooks.yml"] = new(Looks("curl", "written by"), Looks("service logs", "goodbye from")),
        ["ipv6.yml"] = new(Looks("[NODE]", @"^\w+ \[?[0-9a-f:]+") with { Placeholder = Node }, Looks("six.localhost", @"^\w+ \[?fd12"))
        {
            LabFlags = ["--ipv6", "dual"],
        },
        ["limits.yml"] = new(Looks("service ps", "(Failed.*){3}")),
        ["multicast.yml"] = new(Looks("service logs", "4 answer")) { Hosts = 2 },
        ["names.yml"] = new(Looks("service logs", "Hello from")),
        ["noisy.yml"] = new(Looks("service logs", "disk")) { LabFlags = ["--disk", "200m"] },
        ["notify.yml"] = new(Looks("service logs", "service notify_broken is down"))
        {
            Check = ("orch service logs notify_receiver", "Resolved"),
        },
        ["postgres-ha.yml"] = new(
            new("stack deploy") { Before = "orch image tag patroni:latest debian:12-slim" }, Looks("patronictl list", "Sync Standby"),
            new("volume backup") { Before = "orch exec pg_admin as-admin psql -c 'create table orders as select 7 as id'" },
            new("pg_restore") { Before = "orch exec pg_admin as-admin psql -c 'delete from orders'" })
        {
            Hosts = 3, Image = "patroni", Check = ("orch exec pg_admin as-admin psql -Atc 'select id from orders'", "^7$"),
        },
        ["postgres-pitr.yml"] = new(
            new("dump-at")
            {
                // pgBackRest needs a backup that has ended in an earlier second than the time.
                Before = "orch exec pg_db psql -c 'create table orders as select 7 as id'; sleep 2; "
                    + "orch exec pg_db psql -Atc 'select now()' >time; orch exec pg_db psql -c 'drop table orders'",
                Placeholder = Time,
            },
            new("<orders.sql", "COPY 1"), new("pgbackrest restore") { Placeholder = Time },
            new("service run pg_backup") { Before = "until orch exec pg_db psql -c 'create temp table t ()'; do sleep 1; done" })
        {
            Image = "postgres:17", Check = ("orch exec pg_db psql -Atc 'select id from orders'", "^7$"),
        },
        ["postgres-sync.yml"] = new(
            new ExampleStep("service rm") { Before = "orch exec pg_primary psql -c 'create table orders as select 7 as id'" })
        {
            Hosts = 3, Image = "postgres:17", Check = ("orch exec pg_standby psql -qAtc 'delete from orders returning id'", "^7$"),
        },
        ["queue.yml"] = new(Looks("service ls", "0/0"), Looks("llen done", "^50$")) { Image = "redis" },
        ["rabbitmq.yml"] = new(Looks("cluster_status", @"Running Nodes\S*(\s+rabbit@rabbit-\d){3}")),
        ["rebalance.yml"] = new(
            new("--with-data", "site_notes") { Asks = true }, new("orch rebalance", "site_web") { Asks = true },
            new("what-if", "site_notes would be missing") { ExitCode = 2 })
        {
            Hosts = 3,
        },
        ["redis-cluster.yml"] = new(Looks("cluster nodes", "(master.*){3}")),
        ["routes.yml"] = new(Looks("curl", "Hello from")),
        ["schedules.yml"] = new(Looks("service runs", "(?i)succeeded|complete"), Looks("service logs", "Filesystem")),
        ["secrets.yml"] = new(Looks("service logs", @"This is task 1 .*alone \(400\)")),
        ["shop.yml"] = new(Looks("curl", "shop 1, .* beats"), new("shop.broken.yml", "(?i)roll") { ExitCode = 1 })
        {
            Check = ("curl -s localhost:8088/cgi-bin/page", "shop 2, .* beats"),
        },
    };

    internal int Hosts { get; init; } = 1;

    internal string[] LabFlags { get; init; } = [];

    /// <summary>An image that the reader's nodes get from a registry.</summary>
    internal string? Image { get; init; }

    /// <summary>A command that shows the promised result, if the head has none.</summary>
    internal (string Command, string Pattern)? Check { get; init; }

    internal string? SkipReason { get; init; }

    private static ExampleStep Looks(string words, string pattern) => new(words, pattern) { IsRepeated = true };
}
