using Orchestrator.Cli.Compose.Conversion;
using Orchestrator.Server.Import.Sources;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Formats;
using Orchestrator.Shared.Model.Json;

namespace Orchestrator.Server.Import.Plans;

/// <summary>Decides what an import creates and copies, what then behaves differently, and whether it can be done.</summary>
internal static class ImportPlan
{
    /// <summary>The stack of <see cref="DryRun"/>.</summary>
    internal const string DryRunStack = "orch-import";

    /// <param name="given">Nodes by host, from <c>--map</c>.</param>
    /// <param name="machine">The architecture of the helper's program.</param>
    internal static ImportSteps Plan(
        SourceSnapshot source, TargetSnapshot target, IReadOnlyList<ImageTransfer> images, IReadOnlyDictionary<string, string> given,
        string machine)
    {
        var findings = new ImportFindings();
        var matches = HostMatchPlan.Match(source, target, given, findings);
        var labels = HostMatchPlan.Labels(source, matches, findings);
        var uses = VolumeTransferPlan.FindUses(source, findings);
        var labelled = target with { Nodes = [.. target.Nodes.Select(node => HostMatchPlan.WithLabels(node, labels))] };
        var sides = new ImportSides(source, labelled, matches, machine);
        var volumes = VolumeTransferPlan.Plan(sides, uses, findings);
        var anonymous = VolumeTransferPlan.FindAnonymous(source, findings);
        var adapter = new ServiceImportPlan(sides, uses, volumes, findings);
        var services = source.Services.Where(service => !service.IsFinished).Select(adapter.Adapt).ToList();
        findings.Problems.AddRange(services.Where(service => target.Services.Contains(service.Name))
            .Select(service => $"service {service.Name} exists in this cluster: remove it, or leave its stack out with --stack"));
        var secrets = Missing(source.Secrets, s => s.Name, target.Secrets, "secret", findings);
        CheckSecrets(source, secrets, machine, findings);
        var configs = Missing(source.Configs, c => c.Name, target.Configs, "config", findings);
        var networks = Missing(
            source.Networks, n => n.Name, [.. target.Networks.Where(n => n.Scope == "swarm").Select(n => n.Name)], "network", findings)
            .Select(network => WithFreeSubnet(network, target, findings)).OrderBy(network => network.Ipam is null).ToList();
        ImageTransferPlan.Check(source, images, findings);
        return new()
        {
            Nodes = matches, Labels = labels, Networks = networks, Secrets = secrets, Configs = configs, Services = services,
            Images = images, Volumes = volumes, AnonymousVolumes = anonymous,
            Differences = [.. source.Differences.Union(findings.Differences).Union(GeneralDifferences(source, target, volumes))],
            Problems = [.. source.Problems.Concat(findings.Problems).Distinct()],
        };
    }

    /// <summary>
    /// All new objects as one stack, so that the manager checks them against each other and against the cluster. The images have a digest,
    /// so that it asks no registry, and data that is not checked is a placeholder.
    /// </summary>
    internal static StackSpec DryRun(ImportSteps steps, TargetSnapshot target) => new()
    {
        Networks = [.. steps.Networks.Select(n => n with { Labels = StackConversion.Labelled(n.Labels, DryRunStack) })],
        Secrets = [.. steps.Secrets.Select(s => new SecretSpec
        {
            Name = s.Name, Labels = StackConversion.Labelled(s.Labels, DryRunStack), Data = [0],
        })],
        Configs = [.. steps.Configs.Select(c => c with
        {
            Labels = StackConversion.Labelled(c.Labels, DryRunStack), Data = c.Templating is null ? [0] : c.Data,
        })],
        Services = [.. steps.Services.Select(s => s.Spec)
            .Where(s => !target.Services.Contains(s.Name) && s.TaskTemplate.ContainerSpec is not null)
            .Select(spec => spec with
            {
                Labels = StackConversion.Labelled(spec.Labels, DryRunStack),
                TaskTemplate = spec.TaskTemplate with
                {
                    ContainerSpec = spec.TaskTemplate.ContainerSpec! with { Image = $"{DryRunStack}@sha256:{new string('0', 64)}" },
                },
            })],
    };

    /// <summary>The first service that is not as it was planned, or has its data on other hosts; null if all are.</summary>
    internal static string? FindChange(SourceSnapshot planned, SourceSnapshot now)
    {
        var (before, after) = (Fingerprints(planned), Fingerprints(now));
        return before.Except(after).Concat(after.Except(before)).Select(entry => entry.Name).FirstOrDefault();

        static List<(string Name, string Spec, string Hosts)> Fingerprints(SourceSnapshot snapshot) =>
        [
            .. snapshot.Services.Select(s => (s.Name, ModelJson.Digest(s.Spec), HostsOf(s))),
            .. snapshot.Workloads.Select(w => (w.Name, w.Id, "")),
        ];

        static string HostsOf(SourceService service) =>
            service.Mounts.Any(VolumeTransferPlan.IsNamed) ? string.Join(',', service.Tasks.Select(t => $"{t.Slot}:{t.Host}")) : "";
    }

    private static List<T> Missing<T>(
        IReadOnlyList<T> wanted, Func<T, string> nameOf, IReadOnlyList<string> present, string noun, ImportFindings findings)
    {
        findings.Differences.AddRange(wanted.Select(nameOf).Where(present.Contains)
            .Select(name => $"{noun} {name} exists in this cluster, and is used as it is"));
        return [.. wanted.Where(item => !present.Contains(nameOf(item)))];
    }

    private static void CheckSecrets(SourceSnapshot source, List<SecretSpec> secrets, string machine, ImportFindings findings)
    {
        foreach (var secret in secrets.Where(s => s.Templating is { Name.Length: > 0 } || s.Driver is { Name.Length: > 0 }))
        {
            var isTemplate = secret.Templating is { Name.Length: > 0 };
            var flags = secret.Labels.Select(l => $" --label {ShellQuoting.Quote($"{l.Key}={l.Value}")}");
            findings.Problems.Add(
                $"secret {secret.Name} {(isTemplate ? "is a template" : "comes from a plugin")}, so each task may get another value. "
                + $"Create it first: orch secret create{(isTemplate ? " --template-driver golang" : "")}{string.Concat(flags)} "
                + $"{secret.Name} FILE");
        }

        if (secrets.Exists(secret => secret.Data is null) && SwarmSnapshotPlan.FindSecretHost(source, machine) is null)
            findings.Problems.Add(
                $"the secrets are read by a task, which needs an active {machine} node of the Swarm: give its address with --node");
    }

    /// <summary>A network keeps its addresses if it can, because programs have them in their lists of trusted clients.</summary>
    private static NetworkCreateRequest WithFreeSubnet(NetworkCreateRequest network, TargetSnapshot target, ImportFindings findings)
    {
        var taken = target.Networks.SelectMany(n => n.Ipam.Config, (n, config) => (config.Subnet, By: $"network {n.Name}"))
            .Concat(target.Nodes.SelectMany(
                n => n.Description?.UsedRanges ?? [], (n, used) => ((string?)used.Subnet, $"node {HostMatchPlan.NameOf(n)}")));
        foreach (var subnet in (network.Ipam?.Config ?? []).Select(config => IpSubnet.Parse(config.Subnet)).OfType<IpSubnet>())
        {
            if (taken.FirstOrDefault(other => IpSubnet.Parse(other.Item1)?.Overlaps(subnet) == true).Item2 is not { } user)
                continue;
            findings.Differences.Add(
                $"network {network.Name} gets other addresses, because {user} uses {subnet}: your file must not specify that subnet");
            return network with { Ipam = null };
        }

        return network;
    }

    private static IEnumerable<string> GeneralDifferences(SourceSnapshot source, TargetSnapshot target, List<VolumeTransfer> volumes)
    {
        foreach (var service in source.Services.Where(service => service.IsFinished))
            yield return $"service {service.Name} has finished, and is not created, because that would run it again. "
                + "Your next deploy runs it";
        var own = source.Services.SelectMany(service => service.Tasks).Select(task => task.ContainerId).ToHashSet(StringComparer.Ordinal);
        var others = source.Hosts.SelectMany(host => host.Containers).Where(c => c.State == ContainerRunState.Running && !own.Contains(c.Id)
            && !c.Labels.ContainsKey("com.docker.swarm.task.id")
            && (c.NetworkSettings.Networks?.Keys ?? []).Any(name => source.Networks.Any(n => n.Name == name)));
        foreach (var container in others)
            yield return $"container {container.Names[0].TrimStart('/')} stays in Docker, "
                + "and no longer shares a network with the imported services";
        var hasPorts = source.Services.Any(s => s.Spec.EndpointSpec?.Ports.Any(port => port.PublishMode == "ingress") == true);
        if (source.Project is null && hasPorts)
            yield return "tasks see the addresses of their clients, and no longer those of the ingress network";
        if (source.Project is not null && hasPorts && target.Nodes.Count > 1)
            yield return "published ports are open on every node";
        if (source.Project is not null)
            yield return "a task that exits is replaced by a new container, without the files that it wrote outside of volumes. "
                + "Those are not copied";
        if (volumes.Exists(volume => volume.IsOwned) && target.Nodes.Count > 1)
            yield return "a task stays with its volume, and waits if that node is down";
        if (source.Services.Any(s => s.Spec.EndpointSpec is { Ports.Count: > 0 }))
            yield return "a task without a health check gets traffic when its program listens, not at its start";
    }
}
