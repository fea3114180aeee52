using Orchestrator.Shared.Compose;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Formats;

namespace Orchestrator.Cli.Compose.Parsing.Services;

/// <summary>Parses the keys of a service that describe its container and have a field in the Engine API.</summary>
internal sealed class ContainerParser(ParserContext context, HashSet<string> declaredVolumes)
{
    internal ContainerSpec Read(MapReader body) => new()
    {
        StopGracePeriod = body.Duration("stop_grace_period"),
        Command = body.Words("entrypoint") ?? [],
        Args = body.Words("command") ?? [],
        Hostname = body.TextOrNumber("hostname"),
        Dir = body.Text("working_dir"),
        User = body.TextOrNumber("user"),
        Groups = body.Texts("group_add"),
        Tty = body.Flag("tty") ?? false,
        OpenStdin = body.Flag("stdin_open") ?? false,
        ReadOnly = body.Flag("read_only") ?? false,
        Mounts = [.. WithApiSocket(body, new MountParser(context, declaredVolumes, body).Read()), .. TmpfsParser.Read(body)],
        StopSignal = body.TextOrNumber("stop_signal"),
        Healthcheck = HealthCheckParser.Read(body),
        Hosts = [.. Hosts(body).Select(host => $"{host.Address} {host.Name}")], // like a line of /etc/hosts
        DnsConfig = Dns(body),
        OomScoreAdj = OomScore(body),
        Init = body.Flag("init"),
        Sysctls = body.Labels("sysctls"),
        CapabilityAdd = SecurityParser.Capabilities(body, "cap_add"),
        CapabilityDrop = SecurityParser.Capabilities(body, "cap_drop"),
        Ulimits = Ulimits(body),
        Privileges = SecurityParser.Read(body, context),
        Hooks = HookParser.Read(body, context),
    };

    /// <summary>Compose also copies the user's registry logins into the container. The cluster would store them for others.</summary>
    private List<Mount> WithApiSocket(MapReader body, List<Mount> mounts)
    {
        const string Key = "use_api_socket", Socket = "/var/run/docker.sock";
        if (body.Flag(Key) != true)
            return mounts;
        var at = body.Take(Key)!.At;
        body.Problems.Warn($"{at}: {body.Subject}.{Key} mounts the socket without your registry logins; pass those as a secret");
        return mounts.Exists(mount => mount.Target == Socket)
            ? mounts
            : [.. mounts, new() { Type = "bind", Source = context.Paths.AddBind(Socket, isRelative: false, new(at)), Target = Socket }];
    }

    private static long OomScore(MapReader body)
    {
        var score = body.Integer("oom_score_adj") ?? 0;
        if (score is < -1000 or > 1000)
            body.Problems.Add(body.Take("oom_score_adj")!.At, $"{body.Subject}.oom_score_adj must be from -1000 to 1000, not {score}");
        return score;
    }

    internal static List<(string Name, string Address)> Hosts(MapReader body)
    {
        var hosts = new List<(string, string)>();
        foreach (var pair in ListAddresses(body))
        {
            var address = pair.Value?.Trim() is ['[', .. var inner, ']'] ? inner : pair.Value?.Trim();
            if (pair.Name.Length == 0 || (address != ContainerSpec.HostGateway && !AddressText.TryRead(address, out _)))
                body.Problems.Add(
                    pair.At, $"{body.Subject}.extra_hosts: '{pair.Name}{(pair.Value is null ? "" : "=" + pair.Value)}' is not NAME=IP");
            else
                hosts.Add((pair.Name, address!));
        }
        return hosts;
    }

    /// <summary>One pair for each address. A name can have a list of them, or several with commas.</summary>
    private static IEnumerable<PairNode> ListAddresses(MapReader body) =>
        from pair in body.PairsOrLists("extra_hosts", separator: ':')
        from address in (pair.Value ?? "").Split(',')
        select pair.Value is null ? pair : pair with { Value = address };

    private static DnsConfig? Dns(MapReader body)
    {
        var servers = body.ScalarOrFilledScalars("dns");
        foreach (var server in servers.Where(s => !AddressText.TryRead(s.Text, out _)))
            body.Problems.Add(server.At, $"{body.Subject}.dns: '{server.Text}' is not an IP address");
        var config = new DnsConfig
        {
            Nameservers = [.. servers.Select(s => s.Text)],
            Search = body.TextOrTexts("dns_search"),
            Options = body.Texts("dns_opt"),
        };
        return config.Nameservers.Count + config.Search.Count + config.Options.Count > 0 ? config : null;
    }

    internal static List<Ulimit> Ulimits(MapReader body)
    {
        var limits = new List<Ulimit>();
        if (body.Map("ulimits") is not { } map)
            return limits;
        foreach (var limit in map.Entries)
        {
            if (limit.Value is MappingNode both)
            {
                var pair = map.Nested(both, limit.Key);
                var (soft, hard) = (pair.Integer("soft"), pair.Integer("hard"));
                pair.Close();
                if (pair.IsRefused("soft", "hard"))
                    continue;
                if (soft is null || hard is null)
                    body.Problems.Add(limit.At, $"{map.Subject}.{limit.Key} needs both 'soft' and 'hard', or one number for both");
                else
                    limits.Add(new Ulimit { Name = limit.Key, Soft = soft.Value, Hard = hard.Value });
            }
            else if (map.Integer(limit.Key) is { } one)
            {
                limits.Add(new Ulimit { Name = limit.Key, Soft = one, Hard = one });
            }
        }
        return limits;
    }
}
