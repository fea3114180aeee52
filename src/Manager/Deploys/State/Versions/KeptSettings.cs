using Orchestrator.Manager.State.History;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Networking;
using Orchestrator.Shared.Routes;
using Orchestrator.Shared.SharedFolders;
using Orchestrator.Shared.Volumes;

namespace Orchestrator.Manager.Deploys.State.Versions;

/// <summary>
/// Gives an earlier version today's backups, standby copies and protections of routes and ports, with the secrets that they name.
/// Where today has none, the version keeps its own, so a rollback takes none away.
/// </summary>
/// <remarks>Apply depends on the results, so a change here needs a capability.</remarks>
internal sealed class KeptSettings(IReadOnlyList<StackItem> today, IReadOnlyList<StackItem> earlier)
{
    private const string SecretKind = "secret";

    private readonly List<ServiceSpec> present = ListSpecs(today);
    private readonly List<ServiceSpec> former = ListSpecs(earlier);

    /// <summary>The keys of the secrets that such settings of these items name.</summary>
    internal static IEnumerable<string> ListSecrets(IEnumerable<StackItem> items) =>
        from spec in ListSpecs(items)
        let ofVolumes = VolumeMounts.All(spec.TaskTemplate).SelectMany(VolumeMounts.Settings)
            .Where(label => VolumeLabels.NamesSecret(label.Key)).Select(label => label.Value)
        from name in ofVolumes.Concat(RoutesOf(spec).Select(route => route.BasicAuth?.Secret).OfType<string>())
        select StackItem.KeyOf(SecretKind, name);

    /// <summary>The earlier version's items with the settings.</summary>
    internal List<StackItem> ListItems()
    {
        var items = earlier.Select(item => item.Service is { } old ? item with { Service = old with { Spec = Fit(old.Spec) } } : item)
            .ToList();
        var secrets = today.IntersectBy(ListSecrets(items).Intersect(ListSecrets(today)), item => item.Key).ToList();
        return [.. items.ExceptBy(secrets.Select(secret => secret.Key), item => item.Key), .. secrets];
    }

    internal ServiceSpec Fit(ServiceSpec spec)
    {
        if (present.Find(other => other.Name == spec.Name) is { } now)
            spec = FitClients(FitPorts(spec, now), now);
        if (spec.Orch is { Routes.Count: > 0 } own && FitRoutes(spec) is var routes && !routes.SequenceEqual(own.Routes))
            spec = spec with { Orch = own with { Routes = routes } };
        if (spec.TaskTemplate.ContainerSpec is not { } container)
            return spec;
        var mounts = container.Mounts.Select(mount => Fit(spec, mount)).ToList();
        return mounts.SequenceEqual(container.Mounts, ReferenceEqualityComparer.Instance)
            ? spec
            : spec with { TaskTemplate = spec.TaskTemplate with { ContainerSpec = container with { Mounts = mounts } } };
    }

    private static List<ServiceSpec> ListSpecs(IEnumerable<StackItem> items) =>
        [.. items.Select(item => item.Service?.Spec).OfType<ServiceSpec>()];

    private static IReadOnlyList<HttpRoute> RoutesOf(ServiceSpec? spec) => spec?.Orch?.Routes ?? [];

    private static bool HasSettings(Mount mount) => VolumeMounts.Settings(mount).Any();

    private static bool IsOfBackup(string label) => label.StartsWith(VolumeLabels.BackupPrefix, StringComparison.Ordinal);

    private static IEnumerable<Mount> ListMounts(IEnumerable<ServiceSpec> specs, string volume) =>
        specs.SelectMany(spec => VolumeMounts.All(spec.TaskTemplate).Where(mount => VolumeMounts.Key(spec.Name, mount) == volume));

    private static ServiceSpec FitPorts(ServiceSpec spec, ServiceSpec now)
    {
        var closed = (now.EndpointSpec?.Ports ?? []).Where(AllowedClients.IsStated).ToList();
        return closed.Count > 0 && spec.EndpointSpec is { } endpoint
            ? spec with { EndpointSpec = endpoint with { Ports = [.. endpoint.Ports.Select(Close)] } }
            : spec;

        PortConfig Close(PortConfig port) =>
            closed.Find(one => KeyOf(one) == KeyOf(port)) is { } kept ? port with { Allow = kept.Allow } : port;

        static (int, int, string) KeyOf(PortConfig port) => (port.PublishedPort, port.TargetPort, port.Protocol);
    }

    /// <summary>The version's code needs the connections within its stack, so only the entries for other stacks are today's.</summary>
    private ServiceSpec FitClients(ServiceSpec spec, ServiceSpec now)
    {
        if ((spec.Orch, now.Orch) is not ({ Allow.Count: > 0 } own, { Allow: [_, ..] current }))
            return spec;
        var stack = former.Concat(present).Select(one => one.Name).ToHashSet(StringComparer.Ordinal);
        var entries = own.Allow.Where(stack.Contains).Concat(current.Except(stack)).Except([spec.Name]).ToHashSet(StringComparer.Ordinal);
        var written = new[] { current, own.Allow }.FirstOrDefault(list => entries.SetEquals(list.Except([spec.Name])));
        return spec with { Orch = own with { Allow = written ?? [.. entries.Order(StringComparer.Ordinal).DefaultIfEmpty(spec.Name)] } };
    }

    /// <summary>All mounts of a volume that have settings must have the same.</summary>
    private Mount Fit(ServiceSpec spec, Mount mount)
    {
        var volume = VolumeMounts.Key(spec.Name, mount);
        var mayHaveSettings = VolumeMounts.IsOwnable(mount) && (mount.ReadOnly || VolumeMounts.FindBlocker(mount, spec) is null);
        if (!mayHaveSettings || ListMounts(present, volume).FirstOrDefault(VolumeMounts.NeedsOwner) is not { } current)
            return mount;
        var holders = present.Where(other => ListMounts([other], volume).Any(HasSettings)).Select(other => other.Name).ToList();
        var hasHolder = ListMounts(former.Where(other => holders.Contains(other.Name)), volume).Any();
        if (hasHolder && !holders.Contains(spec.Name) && !HasSettings(mount))
            return mount;
        var policy = VolumeMounts.Policy(current);
        if (policy is { Backup: null, Copies: 0 })
            return mount;
        var labels = VolumeMounts.Labels(mount).Where(label => !VolumeLabels.IsPolicy(label.Key)).ToDictionary(StringComparer.Ordinal);
        foreach (var (key, value) in VolumeMounts.Settings(current))
            labels[key] = value;
        foreach (var (key, value) in ListMounts(former, volume).Where(HasSettings).Take(1).SelectMany(VolumeMounts.Settings))
        {
            var isLacking = IsOfBackup(key) ? policy.Backup is null : policy.Copies == 0 && key != VolumeLabels.Data;
            if (isLacking)
                labels[key] = value;
        }

        // Whether the tasks mount a shared folder belongs to their version, like the placement that depends on it.
        if (mount.IsSharedFolder != current.IsSharedFolder)
            labels[VolumeLabels.Data] = mount.IsSharedFolder ? SharedFolderMounts.Mode : "follow";
        var sorted = new SortedDictionary<string, string>(labels, StringComparer.Ordinal);
        var isSame = sorted.SequenceEqual(VolumeMounts.Labels(mount).OrderBy(label => label.Key, StringComparer.Ordinal));
        return isSame ? mount : mount with { VolumeOptions = (mount.VolumeOptions ?? new()) with { Labels = sorted } };
    }

    /// <summary>A protected path that the version lacks stays too, because the host's route would serve it unprotected.</summary>
    private List<HttpRoute> FitRoutes(ServiceSpec spec)
    {
        var routes = RoutesOf(spec).Select(Protect).ToList();
        var claims = former.Append(spec).SelectMany(RoutesOf).Select(RouteClaim.From).ToHashSet();
        foreach (var (index, route) in RoutesOf(present.Find(other => other.Name == spec.Name)).Index())
        {
            var isLacking = IsKept(route) && !route.IsTcp() && !claims.Contains(RouteClaim.From(route));
            if (isLacking && routes.Find(old => old.Host == route.Host && !old.IsTcp()) is { } sibling)
                routes.Insert(Math.Min(index, routes.Count), HasMoved(spec, route) ? route with { Port = sibling.Port } : route);
        }

        return routes;
    }

    /// <summary>Whether a later release has moved the program to the route's port, together with its other routes.</summary>
    private bool HasMoved(ServiceSpec spec, HttpRoute route) => RoutesOf(present.Find(other => other.Name == spec.Name))
        .Any(now => now.Port == route.Port
            && RoutesOf(spec).Any(old => old.Port != now.Port && RouteClaim.From(old) == RouteClaim.From(now)));

    private HttpRoute Protect(HttpRoute route) =>
        present.SelectMany(RoutesOf).FirstOrDefault(now => RouteClaim.From(now) == RouteClaim.From(route) && IsKept(now)) is { } kept
            ? route with { BasicAuth = kept.BasicAuth, ForwardAuth = kept.ForwardAuth, Allow = kept.Allow, Satisfy = kept.Satisfy }
            : route;

    /// <summary>A login cannot stay if the rollback removes its service.</summary>
    private bool IsKept(HttpRoute route)
    {
        var losesServer = route.ForwardAuth is not null && present.Exists(IsServer) && !former.Exists(IsServer);
        return route is not { BasicAuth: null, ForwardAuth: null, Allow.Count: 0 } && !losesServer;

        bool IsServer(ServiceSpec spec) => spec.Name == route.ForwardAuth!.Service
            || spec.Name == $"{StackNames.FromLabels(spec.Labels)}_{route.ForwardAuth.Service}";
    }
}
