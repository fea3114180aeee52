using Orchestrator.Shared.Compose;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Networking;
using Orchestrator.Shared.ProjectFiles;
using Orchestrator.Shared.Routes;
using Orchestrator.Shared.Routes.Traefik;
using Orchestrator.Shared.Volumes;

namespace Orchestrator.Shared.Previews;

/// <summary>
/// Finds everything that a preview would take from production or share with it. The client checks the stack that it has planned, and the
/// managers check every change. Networks are named here by their names, not by their ids.
/// </summary>
public sealed class PreviewRules(PreviewNames names)
{
    public static readonly TimeSpan MinExpireAfter = TimeSpan.FromSeconds(1), MaxExpireAfter = TimeSpan.FromDays(365);

    private const string Container = "TaskTemplate.ContainerSpec";
    private const string Routes = "Orch.Routes";

    /// <summary>The host names of the service's routes from all sources, also from those that the cluster does not read now.</summary>
    public static IEnumerable<string> ListHosts(ServiceSpec service) =>
        ListOwnRoutes(service).Select(route => route.Host).Concat(TraefikLabels.ListHosts(service).Select(label => label.Value));

    public IEnumerable<Problem> Check(StackSpec spec)
    {
        if (spec.IsProtected == true)
            yield return new("IsProtected", "a preview cannot be protected, because it is removed when it expires");
        foreach (var network in spec.Networks)
        {
            var where = $"networks.{network.Name}";
            if (!names.Owns(network.Name))
                yield return new($"{where}.Name", Foreign("network", network.Name));
            if (DirectNetworks.Contains(network))
                yield return new($"{where}.Driver", "a preview cannot have a network of the nodes' LAN: production has its addresses");
            else if (network.Ipam is { Config.Count: > 0 })
                yield return new($"{where}.IPAM", "a preview cannot choose a subnet, because production may need it");
        }

        foreach (var secret in spec.Secrets.Where(secret => !names.Owns(secret.Name)))
            yield return new($"secrets.{secret.Name}.Name", Foreign("secret", secret.Name));
        foreach (var config in spec.Configs.Where(config => !names.Owns(config.Name)))
            yield return new($"configs.{config.Name}.Name", Foreign("config", config.Name));
        foreach (var volume in spec.ClusterVolumes)
            yield return new($"volumes.{volume.Name}", "a preview cannot have a cluster volume, because that would outlive it");
        foreach (var service in spec.Services)
        {
            foreach (var problem in Check(service))
                yield return problem with { Where = $"services.{service.Name}.{problem.Where}" };
        }
    }

    public IEnumerable<Problem> Check(ServiceSpec service) =>
        [.. CheckSettings(service), .. CheckRoutes(service), .. CheckReferences(service), .. CheckMounts(service)];

    private static IEnumerable<HttpRoute> ListOwnRoutes(ServiceSpec service)
    {
        var labelled = RouteLabels.Parse(service.Labels);
        return [.. service.Orch?.Routes ?? [], .. labelled.Routes, .. labelled.Withheld];
    }

    private IEnumerable<Problem> CheckSettings(ServiceSpec service)
    {
        if (!names.Owns(service.Name))
            yield return new("Name", Foreign("service", service.Name));
        if (service.Labels.GetValueOrDefault(StackSpec.NamespaceLabel) != names.Stack)
            yield return new("Labels", $"a preview's service needs the label {StackSpec.NamespaceLabel}={names.Stack}, to expire with it");
        if (service.Labels.ContainsKey(ComposeRules.ContainerNameLabel))
            yield return new("Labels", "a preview cannot have a container_name, because production's container has that name");
        if (service.EndpointSpec is { Ports.Count: > 0 })
            yield return new("EndpointSpec.Ports", "a preview publishes no port, because production may need it: use \"orch forward\"");
        if (service.TaskTemplate.Resources?.Reservations is { NanoCpus: > 0 } or { MemoryBytes: > 0 })
            yield return new("TaskTemplate.Resources", "a preview reserves no CPU and no memory, because production may need them");
        var container = service.TaskTemplate.ContainerSpec ?? new();
        foreach (var priority in PreviewPriority.All.Where(priority => priority.IsIn(container)))
            yield return new($"{Container}.{priority.Member}", $"this {priority.Key} would put the preview before production");
    }

    private IEnumerable<Problem> CheckRoutes(ServiceSpec service)
    {
        foreach (var route in ListOwnRoutes(service))
        {
            var address = route.Host + route.PathOrPort();
            if (!names.OwnsHost(route.Host))
                yield return new(Routes, ForeignHost(route.Host)) { Item = address };
            foreach (var (_, secret) in RouteText.Secrets(route).Where(use => !names.Owns(use.Value)))
                yield return new(Routes, ForeignPayload("secret", secret)) { Item = address };
            if (route.ErrorPage is { } page && !names.Owns(page))
                yield return new(Routes, ForeignPayload("config", page)) { Item = address };
        }

        // The stack file has the label without the prefix.
        foreach (var (label, host) in TraefikLabels.ListHosts(service).Where(label => !names.OwnsHost(label.Value)))
            yield return new(Routes, ForeignHost(host)) { Item = label.Replace($".{names.TraefikPrefix}", ".", StringComparison.Ordinal) };
        var labels = service.Labels.Keys.Concat(service.TaskTemplate.ContainerSpec?.Labels.Keys ?? []);
        var shared = labels.Select(TraefikName.FromLabel).OfType<TraefikName>().Select(defined => defined.Name)
            .Where(name => !name.StartsWith(names.TraefikPrefix, StringComparison.Ordinal));
        foreach (var name in shared.Distinct(StringComparer.Ordinal))
            yield return new(Routes, $"all stacks share Traefik's name {name}: that of a preview begins with {names.TraefikPrefix}");
    }

    private IEnumerable<Problem> CheckReferences(ServiceSpec service)
    {
        foreach (var network in service.TaskTemplate.Networks.Concat(service.Networks).Select(attachment => attachment.Target))
        {
            if (network == "host")
                yield return new("TaskTemplate.Networks", "a preview cannot use its node's network, where production has its ports");
            else if (network != "none" && !names.Owns(network))
                yield return new("TaskTemplate.Networks", Foreign("network", network)) { Item = network };
        }

        var container = service.TaskTemplate.ContainerSpec ?? new();
        foreach (var name in container.Secrets.Select(use => use.SecretName).Where(name => !names.Owns(name)))
            yield return new($"{Container}.Secrets", ForeignPayload("secret", name)) { Item = name };
        foreach (var name in container.Configs.Select(use => use.ConfigName).Where(name => !names.Owns(name)))
            yield return new($"{Container}.Configs", ForeignPayload("config", name)) { Item = name };
    }

    private IEnumerable<Problem> CheckMounts(ServiceSpec service) =>
        from mount in service.TaskTemplate.ContainerSpec?.Mounts ?? []
        let refusal = mount.Type switch
        {
            "bind" or "" => RefuseBind(mount),
            "volume" => RefuseVolume(mount),
            ClusterMounts.Type => $"a preview cannot mount the cluster volume {mount.Source}, because production may have its data there",
            _ => null,
        }
        where refusal is not null
        select new Problem($"{Container}.Mounts", refusal) { Item = mount.Target };

    private static string? RefuseBind(Mount mount)
    {
        if (NodePaths.IsEngineSocket(mount.Source))
            return $"a preview cannot mount {mount.Source}, which controls production's containers too";
        return mount.ReadOnly
            ? null
            : $"a preview cannot write the node's path {mount.Source}, because production may have its data there: "
                + "mount it with :ro, or use a volume";
    }

    private string? RefuseVolume(Mount mount)
    {
        if (mount.Source is { Length: > 0 } name && !names.Owns(name))
            return $"a preview cannot mount the external volume {name}, because production may have its data there";
        if (VolumeMounts.Labels(mount).Keys.Any(label => label.StartsWith(VolumeLabels.BackupPrefix, StringComparison.Ordinal)))
            return $"a preview has no backups, because the repository may be production's: remove those of the volume at {mount.Target}";
        var options = mount.VolumeOptions?.DriverConfig?.Options ?? Empty.Map;

        // The kernel ignores the type of a bind mount.
        var isBind = options.GetValueOrDefault("o", "").Split(',', StringSplitOptions.TrimEntries).Any(flag => flag is "bind" or "rbind");
        return options.Count == 0 || (options.GetValueOrDefault("type") == "tmpfs" && !isBind)
            ? null
            : $"a preview cannot have the driver_opts of the volume at {mount.Target}, because they may name production's storage";
    }

    private string Foreign(string noun, string name) => $"the {noun} {name} is not the preview's own: its names begin with {names.Prefix}";

    private static string ForeignPayload(string noun, string name) =>
        $"a preview cannot use the external {noun} {name}, which may be production's: give it 'file' or 'environment'";

    private string ForeignHost(string host) => names.RenameHost(host) is { } own
        ? $"a preview cannot have the host name {host}, which may be production's: use {own}"
        : $"a preview's route needs a host name below a domain, and '{host}' would take requests of production";
}
