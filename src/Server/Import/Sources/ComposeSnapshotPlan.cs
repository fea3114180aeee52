using System.Globalization;
using Orchestrator.Cli.Compose.Conversion;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Engine;
using Orchestrator.Shared.Model.Formats;
using Orchestrator.Shared.Networking;

namespace Orchestrator.Server.Import.Sources;

/// <summary>Makes a stack of a Compose project's containers, as <c>orch stack deploy</c> would make it from the project's file.</summary>
internal static class ComposeSnapshotPlan
{
    private static readonly Dictionary<string, string> NoLabels = new(StringComparer.Ordinal);

    internal static SourceSnapshot Build(
        string project, SourceHost host, IReadOnlyList<ComposeContainer> containers, IReadOnlyList<Network> networks)
    {
        var (differences, problems, services) = (new List<string>(), new List<string>(), new List<SourceService>());
        var groups = containers.OrderBy(c => c.Name, StringComparer.Ordinal).GroupBy(c => c.Service).ToList();
        var created = groups.Where(group => !IsFinished(group)).Select(group => group.Key).ToHashSet(StringComparer.Ordinal);
        var firsts = AnonymousVolumeNames.Assign(project, groups.ConvertAll(Members));
        foreach (var group in groups)
        {
            var (members, running) = (Members(group), group.Count(c => c.Inspect.State.Running));
            var name = $"{project}_{group.Key}";
            if (members[0].Inspect.HostConfig.NetworkMode?.StartsWith("container:", StringComparison.Ordinal) == true)
                problems.Add(
                    $"service {name} shares the network of another container, which a task cannot: change network_mode in its file");
            var spec = Service(project, firsts[group.Key], host, created, text => differences.Add($"service {name} {text}"));
            var tasks = members.Select((c, index) => new SourceTask(index + 1, host.Id, c.Inspect.Id, c.Inspect.State.Running));
            services.Add(new(spec with { Mode = new() { Replicated = new() { Replicas = (ulong)running } } }, [.. tasks])
            {
                IsFinished = !created.Contains(group.Key),
            });
        }

        var joined = networks.Where(n => !PredefinedNames.Contains(n.Name)
            && services.Exists(s => s.Spec.TaskTemplate.Networks.Any(attached => attached.Target == n.Name))).ToList();
        var secrets = containers.SelectMany(c => c.Secrets).GroupBy(file => ComposeContainerPlan.SecretName(project, file.Key)).ToList();
        problems.AddRange(secrets.Where(files => files.Any(file => !file.Value.AsSpan().SequenceEqual(files.First().Value)))
            .Select(files => $"containers have different secrets as {files.First().Key}: give them different targets in the file"));
        return new()
        {
            Project = project,
            Hosts = [host],
            Services = services,
            Networks = [.. joined.OrderBy(n => n.Name, StringComparer.Ordinal).Select(n => Convert(n, project))],
            Secrets = [.. secrets.Select(files => new SecretSpec
            {
                Name = files.Key, Data = files.First().Value, Labels = StackConversion.Labelled(NoLabels, project),
            })],
            Workloads = [.. containers.OrderBy(c => c.Inspect.State.StartedAt).Select(c => new SourceWorkload(
                c.Inspect.Id, c.Name, c.Inspect.State.Running ? PolicyJson(c.Inspect.HostConfig.RestartPolicy ?? new()) : null, []))],
            Differences = [.. differences, .. ComposeDifferences.List(containers, joined)],
            Problems = problems,
        };
    }

    private static string[] PredefinedNames => ["host", "none", "bridge"];

    /// <summary>The containers that become a service's slots.</summary>
    private static List<ComposeContainer> Members(IEnumerable<ComposeContainer> containers) =>
        containers.Where(c => c.Inspect.State.Running).ToList() is [_, ..] running ? running : [.. containers];

    private static bool IsFinished(IEnumerable<ComposeContainer> containers) => containers.All(c =>
        c.Inspect.State is { Status: ContainerRunState.Exited, ExitCode: 0 }
        && c.Inspect.HostConfig.RestartPolicy is null or { Name: "" or "no" or "on-failure" });

    private static string PolicyJson(ContainerRestartPolicy policy) => new System.Text.Json.Nodes.JsonObject
    {
        ["Name"] = policy.Name.Length == 0 ? "no" : policy.Name, ["MaximumRetryCount"] = policy.MaximumRetryCount,
    }.ToJsonString();

    private static ServiceSpec Service(
        string project, ComposeContainer first, SourceHost host, HashSet<string> created, Action<string> differs)
    {
        var (config, settings) = (first.Inspect.Config, first.Inspect.HostConfig);
        var ports = Ports(first.Inspect);
        var dependencies = Dependencies(config.Labels, project, created);
        return new()
        {
            Name = $"{project}_{first.Service}",
            Labels = StackConversion.Labelled(NoLabels, project, (StackSpec.ImageLabel, config.Image)),
            EndpointSpec = new() { Ports = ports },
            Orch = dependencies.Count > 0 ? new() { DependsOn = dependencies } : null,
            TaskTemplate = new()
            {
                ContainerSpec = ComposeContainerPlan.Convert(first, project, host, differs),
                Resources = ComposeContainerPlan.Resources(settings),
                RestartPolicy = settings.RestartPolicy is { Name: "on-failure", MaximumRetryCount: var attempts }
                    ? new() { Condition = RestartCondition.OnFailure, MaxAttempts = (ulong)attempts }
                    : null,
                LogDriver = settings.LogConfig is { } log && (log.Type is not ("" or "json-file") || log.Config.Count > 0)
                    ? new() { Name = log.Type, Options = log.Config }
                    : null,
                Networks = Attachments(first, differs),
            },
        };
    }

    private static List<NetworkAttachmentConfig> Attachments(ComposeContainer container, Action<string> differs)
    {
        var inspect = container.Inspect;
        var isNamed = container.HasChosenName;
        if (isNamed)
            differs($"keeps its container_name {container.Name} as an alias: write it into your file under networks.NAME.aliases");
        var attachments = new List<NetworkAttachmentConfig>();
        foreach (var (network, endpoint) in inspect.NetworkSettings.Networks.OrderBy(n => n.Key, StringComparer.Ordinal))
        {
            string?[] fixedAddresses = [endpoint.IpamConfig?.Ipv4Address, endpoint.IpamConfig?.Ipv6Address];
            foreach (var address in fixedAddresses.Where(address => !string.IsNullOrEmpty(address)))
                differs($"loses its fixed address {address}: other services have to use its name");
            if (endpoint.Links.Any(link => link.Split(':') is [var target, var alias] && !target.Contains(alias, StringComparison.Ordinal)))
                differs("loses the names of its links: make them aliases of the other services");
            var aliases = endpoint.Aliases.Where(alias => alias != container.Name && !ComposeContainerPlan.IsShortId(alias));
            attachments.Add(new()
            {
                Target = network,
                Aliases = PredefinedNames.Contains(network) ? []
                    : [.. aliases.Prepend(container.Service).Concat(isNamed ? [container.Name] : []).Distinct()],
            });
        }

        return attachments;
    }

    /// <summary>The ports that are open, so that one without a number keeps that which Docker chose.</summary>
    private static List<PortConfig> Ports(ContainerInspect container)
    {
        var bound = container.State.Running
            ? container.NetworkSettings.Ports.SelectMany(p => p.Value ?? [], (p, binding) => (p.Key, Binding: binding))
            : container.HostConfig.PortBindings.SelectMany(p => p.Value ?? [], (p, binding) => (p.Key, Binding: binding));
        var (all, ports) = (bound.ToList(), new List<PortConfig>());

        // Docker lists a port without an address once for each family.
        foreach (var (key, binding) in all.Where(b => b.Binding.HostIp != "::"
            || !all.Exists(other => other.Key == b.Key && other.Binding.HostIp is "" or "0.0.0.0")))
        {
            ports.Add(new()
            {
                TargetPort = int.Parse(key.Split('/')[0], CultureInfo.InvariantCulture),
                Protocol = key.Split('/').ElementAtOrDefault(1) ?? "tcp",
                PublishedPort = int.TryParse(binding.HostPort, CultureInfo.InvariantCulture, out var number) ? number : 0,
                HostIp = binding.HostIp is "" or "0.0.0.0" or "::" ? null : binding.HostIp,
                Allow = binding.HostIp == "::" ? [AllowedClients.AllIpv6] : [],
            });
        }

        return [.. ports.Select(WithDefault).OrderBy(p => p.PublishedPort).ThenBy(p => p.TargetPort)];

        static PortConfig WithDefault(PortConfig port) => port.Allow.Count > 0 ? port : AllowedClients.WithDefault(port);
    }

    /// <summary>From entries such as <c>db:service_healthy:false</c>, which Compose writes since its version 2.</summary>
    private static List<ServiceDependency> Dependencies(
        IReadOnlyDictionary<string, string> labels, string project, HashSet<string> created) =>
    [
        .. (labels.GetValueOrDefault(ComposeLabels.DependsOn) ?? "").Split(',').Select(entry => entry.Split(':'))
            .Where(parts => created.Contains(parts[0])).OrderBy(parts => parts[0], StringComparer.Ordinal)
            .Select(parts => new ServiceDependency
            {
                Service = $"{project}_{parts[0]}",
                Condition = parts.ElementAtOrDefault(1) switch
                {
                    "service_healthy" => DependencyCondition.Healthy,
                    "service_completed_successfully" => DependencyCondition.Completed,
                    _ => DependencyCondition.Started,
                },
                Restart = parts.ElementAtOrDefault(2) == "true",
            }),
    ];

    private static NetworkCreateRequest Convert(Network network, string project) => new()
    {
        Name = network.Name,
        Driver = network.Driver == "bridge" ? "overlay" : network.Driver,
        Internal = network.Internal,
        EnableIpv4 = network is { EnableIpv6: true, Ipam.Config: [_, ..] all } && all.All(c => NetworkFamilies.IsV6(c.Subnet))
            ? false
            : null,
        EnableIpv6 = network.EnableIpv6 ? true : null,
        Ipam = network.Ipam.Config.Where(IsRequested).ToList() is [_, ..] subnets ? new() { Config = subnets } : null,
        Options = network.Options.Where(option => option.Key == "com.docker.network.driver.mtu").ToDictionary(StringComparer.Ordinal),
        Labels = ComposeLabels.ForStack(network.Labels, project),
    };

    /// <summary>Docker does not record whether it has chosen a subnet. Those of its default pools count as chosen.</summary>
    private static bool IsRequested(IpamConfig config) => IpSubnet.Parse(config.Subnet) is { IsV6: false } subnet
        && !(subnet.PrefixLength == 16 && IpSubnet.Parse("172.16.0.0/12")!.Value.Contains(subnet))
        && !(subnet.PrefixLength == 20 && IpSubnet.Parse("192.168.0.0/16")!.Value.Contains(subnet));
}
