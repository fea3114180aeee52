using System.CommandLine;
using System.Globalization;
using Orchestrator.Cli.Client;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Formats;

namespace Orchestrator.Cli.Commands.Services;

/// <summary>The <c>-rm</c> flags of <c>service update</c>. They change the spec before other flags add to it.</summary>
internal sealed class RemovalFlags
{
    private readonly Option<string[]> env = Flags.List("--env-rm", "Remove an environment variable", "list");
    private readonly Option<string[]> label = Flags.List("--label-rm", "Remove a label by its key", "list");
    private readonly Option<string[]> containerLabel = Flags.List("--container-label-rm", "Remove a container label by its key", "list");
    private readonly Option<string[]> constraint = Flags.List("--constraint-rm", "Remove a constraint", "list");
    private readonly Option<string[]> preference = Flags.List("--placement-pref-rm", "Remove a placement preference", "pref");
    private readonly Option<string[]> publish = Flags.List("--publish-rm", "Remove a published port by its target port", "port");
    private readonly Option<string[]> mount = Flags.List("--mount-rm", "Remove a mount by its target path", "list");
    private readonly Option<string[]> network = Flags.List("--network-rm", "Remove a network", "list");
    private readonly Option<string[]> host = Flags.List("--host-rm", "Remove a custom host-to-IP mapping (host or host:ip)", "list");
    private readonly Option<string[]> dns = Flags.List("--dns-rm", "Remove a custom DNS server", "list");
    private readonly Option<string[]> dnsSearch = Flags.List("--dns-search-rm", "Remove a DNS search domain", "list");
    private readonly Option<string[]> dnsOption = Flags.List("--dns-option-rm", "Remove a DNS option", "list");
    private readonly Option<string[]> group = Flags.List(
        "--group-rm", "Remove a previously added supplementary user group from the container", "list");
    private readonly Option<string[]> sysctl = Flags.List("--sysctl-rm", "Remove a Sysctl option", "list");
    private readonly Option<string[]> ulimit = Flags.List("--ulimit-rm", "Remove a ulimit option", "list");
    private readonly Option<string[]> genericResource = Flags.List("--generic-resource-rm", "Remove a generic resource by its kind", "list");
    private readonly Option<string[]> device = Flags.List("--device-rm", "Remove a device by its path in the container", "list");
    private readonly Option<string[]> deviceRule = Flags.List(
        "--device-cgroup-rule-rm", "Remove a rule from the cgroup allowed devices list", "list");

    internal IEnumerable<Option> All =>
    [
        env, label, containerLabel, constraint, preference, publish, mount, network, host, dns, dnsSearch, dnsOption,
        group, sysctl, ulimit, device,
        deviceRule, genericResource,
    ];

    internal async Task<ServiceSpec> ApplyAsync(Invocation call, ServiceSpec spec, CancellationToken stop)
    {
        var task = spec.TaskTemplate;
        var networks = await NetworksAsync(call, stop);
        return spec with
        {
            Labels = Without(spec.Labels, call.Get(label)),
            EndpointSpec = Endpoint(spec.EndpointSpec, call.Get(publish)),
            TaskTemplate = task with
            {
                Networks = [.. task.Networks.Where(n => !networks.Contains(n.Target))],
                Placement = task.Placement is { } placement
                    ? placement with
                    {
                        Constraints = [.. placement.Constraints.Where(c => !Given(call, constraint).Contains(c))],
                        Preferences = [.. placement.Preferences.Where(
                            p => !Given(call, preference).Contains("spread=" + p.Spread?.SpreadDescriptor))],
                    }
                    : null,
                Resources = Resources(task.Resources, Given(call, genericResource)),
                ContainerSpec = Container(call, task.ContainerSpec ?? new ContainerSpec()),
            },
        };
    }

    private ContainerSpec Container(Invocation call, ContainerSpec container) => container with
    {
        Env = [.. container.Env.Where(v => !Given(call, env).Contains(v.Split('=')[0]))],
        Labels = Without(container.Labels, call.Get(containerLabel)),
        Mounts = [.. container.Mounts.Where(m => !Given(call, mount).Contains(m.Target))],
        Hosts = [.. container.Hosts.Where(line => !Given(call, host).Any(h => Names(line, h)))],
        Groups = [.. container.Groups.Where(g => !Given(call, group).Contains(g))],
        Sysctls = Without(container.Sysctls, call.Get(sysctl)),
        Ulimits = [.. container.Ulimits.Where(u => !Given(call, ulimit).Contains(u.Name))],
        Orch = container.Orch is { } own
            ? own with
            {
                Devices = [.. own.Devices.Where(d => !Given(call, device).Contains(d.PathInContainer))],
                DeviceCgroupRules = [.. own.DeviceCgroupRules.Where(r => !Given(call, deviceRule).Contains(r))],
            }
            : null,
        DnsConfig = container.DnsConfig is { } dns
            ? dns with
            {
                Nameservers = [.. dns.Nameservers.Where(s => !Given(call, this.dns).Contains(s))],
                Search = [.. dns.Search.Where(s => !Given(call, dnsSearch).Contains(s))],
                Options = [.. dns.Options.Where(s => !Given(call, dnsOption).Contains(s))],
            }
            : null,
    };

    /// <summary>The names and ids of the networks: specs contain ids, and users write names.</summary>
    private async Task<HashSet<string>> NetworksAsync(Invocation call, CancellationToken stop)
    {
        var found = new HashSet<string>(StringComparer.Ordinal);
        foreach (var name in Given(call, network))
        {
            found.Add(name);
            found.Add((await call.Client.GetAsync<Network>($"/networks/{EngineClient.Name(name)}", stop)).Id.Value);
        }

        return found;
    }

    private static ResourceRequirements? Resources(ResourceRequirements? resources, string[] kinds) =>
        resources?.Reservations is not { } reserved || kinds.Length == 0 ? resources : resources with
        {
            Reservations = reserved with
            {
                GenericResources =
                    [.. reserved.GenericResources.Where(one => !Array.Exists(kinds, kind => kind.Split('=')[0] == one.Kind))],
            },
        };

    private static EndpointSpec? Endpoint(EndpointSpec? endpoint, string[]? ports)
    {
        if (endpoint is null || ports is not { Length: > 0 })
            return endpoint;
        foreach (var port in ports)
        {
            if (!int.TryParse(port.Split('/')[0], NumberStyles.None, CultureInfo.InvariantCulture, out _))
                throw new CommandException($"invalid port '{port}' for --publish-rm: write the target port, as in 80 or 80/udp");
        }

        return endpoint with
        {
            Ports = [.. endpoint.Ports.Where(p => !ports.Contains($"{p.TargetPort}") && !ports.Contains($"{p.TargetPort}/{p.Protocol}"))],
        };
    }

    /// <summary>Whether a line of /etc/hosts matches <c>host</c> or <c>host:ip</c>.</summary>
    private static bool Names(string line, string host)
    {
        var words = line.Split([' ', '\t'], StringSplitOptions.RemoveEmptyEntries);
        var colon = host.IndexOf(':');
        return colon < 0
            ? words.Skip(1).Contains(host)
            : words.Skip(1).Contains(host[..colon]) && words[0] == host[(colon + 1)..].Trim('[', ']');
    }

    private static string[] Given(Invocation call, Option<string[]> option) => call.Get(option) ?? [];

    private static Dictionary<string, string> Without(IReadOnlyDictionary<string, string> pairs, string[]? keys) =>
        pairs.Where(l => !(keys ?? []).Contains(l.Key)).ToDictionary(StringComparer.Ordinal);
}
