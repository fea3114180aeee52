using System.CommandLine;

namespace Orchestrator.Cli.Commands.Help;

/// <summary>Commands or options under one heading.</summary>
/// <param name="IsBrief">The help shows only the names.</param>
internal sealed record HelpGroup<T>(string Title, IReadOnlyList<T> Members, bool IsBrief = false);

/// <summary>Sorts the commands and options of a command under headings. Every visible one is in exactly one group.</summary>
internal static class HelpGroups
{
    /// <summary>Shorter lists of options are read faster without headings.</summary>
    private const int MaxUngroupedOptions = 25;

    /// <summary>A group with fewer options is not worth its heading.</summary>
    private const int MinGroupedOptions = 2;

    private const string OnThisHost = "of this node";

    /// <param name="path">The command's full name, such as <c>orch stack</c>.</param>
    internal static IReadOnlyList<HelpGroup<Command>> Commands(string path, Command command)
    {
        var left = command.Subcommands.Where(c => !c.Hidden).ToList();
        var groups = new List<HelpGroup<Command>>();
        foreach (var (title, names) in CommandHeadings(path))
        {
            List<Command> members = [.. names.Split(' ').SelectMany(name => left.Where(c => c.Name == name))];
            left.RemoveAll(members.Contains);
            groups.Add(new(title, members, title.EndsWith(OnThisHost, StringComparison.Ordinal)));
        }

        groups.Add(new(groups.Count == 0 ? "Commands" : "Other commands", left));
        return groups.FindAll(group => group.Members.Count > 0);
    }

    /// <summary>The options that fit no heading come first: they name the object and steer the command.</summary>
    internal static IReadOnlyList<HelpGroup<Option>> Options(Command command)
    {
        var left = command.Options.Where(o => !o.Hidden).OrderBy(o => o.Name, StringComparer.Ordinal).ToList();
        var groups = new List<HelpGroup<Option>>();
        foreach (var (title, prefixes) in left.Count > MaxUngroupedOptions ? OptionHeadings(command.Name) : [])
        {
            var members = left.FindAll(o => prefixes.Split(' ').Any(p => $"{o.Name}-".StartsWith($"--{p}-", StringComparison.Ordinal)));
            if (members.Count < MinGroupedOptions)
                continue;
            left.RemoveAll(members.Contains);
            groups.Add(new(title, members));
        }

        return left.Count == 0 ? groups : [new("Options", left), .. groups];
    }

    private static (string Title, string Names)[] CommandHeadings(string path) => path switch
    {
        "orch" =>
        [
            ("Applications", "stack service route volume secret config network"),
            ("Monitoring and debugging", "problems top dashboard alert logs exec forward events inspect"),
            ("The cluster", "setup swarm node user registry rebalance what-if"),
            ("Try it", "demo lab"),
            ("Setup", "daemon system info version context completion help"),
            ($"Containers {OnThisHost}",
                "container run ps start stop restart rm create attach cp stats port kill wait pause unpause rename update diff export "
                + "commit runtime plugin"),
            ($"Images {OnThisHost}", "image images build pull push tag rmi login logout search history save load import manifest builder"),
        ],
        "orch stack" => [("Change", "deploy rollback env maintenance stop start rm"), ("Inspect", "ls services ps logs history config")],
        "orch service" =>
        [
            ("Change", "create update scale restart run rm"), ("Inspect", "ls ps logs inspect history runs"),
            ("Control a rolling update", "rollback pause resume promote"),
        ],
        "orch swarm" =>
        [
            ("Membership", "init join join-token leave import"), ("Settings and keys", "inspect update ca unlock unlock-key"),
            ("Backup and restore", "backup restore journal"),
        ],
        "orch container" =>
        [
            ("Run", "run create start stop restart kill pause unpause wait exec attach"), ("Inspect", "ls logs inspect stats top port"),
            ("Files", "cp diff export commit"), ("Change", "update rename rm prune"),
        ],
        _ => [],
    };

    /// <summary>Each heading with the first words of its options' names.</summary>
    private static (string Title, string Prefixes)[] OptionHeadings(string command) => command == "daemon"
        ?
        [
            ("Networks", "bip bridge default-addr default-address default-gateway default-network dns fixed host-gateway icc ip mtu"),
            ("API", "host group tlscacert tlscert tlskey tlsverify"),
            ("Images and builds", "builder insecure registry max http https no-proxy"),
            ("Containers", "cdi cgroup default init log-driver log-opt no-new seccomp userns"),
            ("Monitoring", "debug log metrics otlp"),
            ("Backups", "backup"),
        ]
        :
        [
            ("Replicas and placement", "replicas mode max-concurrent constraint placement"),
            ("Ports, routes and networks",
                "publish route network endpoint addresses expose dns host hostname domainname add-host ip ip6 link mac"),
            ("Volumes, secrets and configs", "mount volume volumes tmpfs secret config read-only storage"),
            ("Health", "health no-healthcheck readiness no-readiness"),
            ("Updates", "update rollback canary"),
            ("Schedule", "schedule"),
            ("Restarts and stops", "restart stop"),
            ("Resources", "limit reserve cpu cpus cpuset memory kernel-memory blkio io device pids ulimit oom shm"),
            ("Privileges and namespaces",
                "user group cap privileged security sysctl userns pid ipc uts cgroup cgroupns isolation credential runtime"),
            ("Logs", "log"),
            ("HTTPS certificates", "acme"),
            ("Reverse proxy", "proxy traefik"),
            ("Alerts", "notify"),
            ("Backups", "backup"),
        ];
}
