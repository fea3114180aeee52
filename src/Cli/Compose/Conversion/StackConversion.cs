using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Engine;
using Orchestrator.Shared.Routes;
using Orchestrator.Shared.Volumes;

namespace Orchestrator.Cli.Compose.Conversion;

/// <summary>
/// Converts a stack file to the spec that the manager receives: adds the stack's prefix to names and sets labels (docker/cli,
/// cli/compose/convert).
/// </summary>
internal static class StackConversion
{
    internal static StackSpec Convert(ComposeFile file, string stack, bool prune)
    {
        var volumes = file.Volumes.ToDictionary(v => v.Key, StringComparer.Ordinal);
        var networks = file.Networks.ToDictionary(n => n.Key, StringComparer.Ordinal);
        if (!networks.ContainsKey("default") && file.Services.SelectMany(Attached).Any(a => a.Network == "default"))
            networks["default"] = new ComposeNetwork { Key = "default", At = default };
        var used = file.Services.SelectMany(Attached).Select(a => a.Network).ToHashSet(StringComparer.Ordinal);
        var payloads = new PayloadNames(
            file.Secrets.ToDictionary(p => p.Key, p => Name(p, stack), StringComparer.Ordinal),
            file.Configs.ToDictionary(p => p.Key, p => Name(p, stack), StringComparer.Ordinal));
        return new StackSpec
        {
            Commit = file.Commit,
            Networks = [.. networks.Values
                .Where(n => used.Contains(n.Key) && !n.External)
                .OrderBy(n => n.Key, StringComparer.Ordinal)
                .Select(n => Network(n, stack))],
            Secrets = [.. file.Secrets.Where(p => !p.External).OrderBy(p => p.Key, StringComparer.Ordinal).Select(p => new SecretSpec
            {
                Name = Name(p, stack), Labels = Labelled(p.Labels, stack), Data = p.Data, Templating = Templating(p),
            })],
            Configs = [.. file.Configs.Where(p => !p.External).OrderBy(p => p.Key, StringComparer.Ordinal).Select(p => new ConfigSpec
            {
                Name = Name(p, stack), Labels = Labelled(p.Labels, stack), Data = p.Data, Templating = Templating(p),
            })],
            Services = [.. file.Services.OrderBy(s => s.Name, StringComparer.Ordinal)
                .Select(s => NameAuthServices(Service(s, stack, networks, volumes, payloads), file, stack))],
            ClusterVolumes = [.. ClusterVolumes(file, stack, payloads)],
            Prune = prune,
            OnFailure = file.OnFailure,
            IsProtected = file.IsProtected ? true : null,
            ExpireAfter = file.ExpireAfter,
            VariableUses = file.VariableUses,
            Inputs = file.Inputs,
        };
    }

    /// <summary>The service's image: the one that the file names, otherwise the name for the result of its build.</summary>
    internal static string ImageOf(ComposeService service, string stack) => service.Image ?? $"{stack}_{service.Name}:latest";

    internal static string NameOf(ComposeService service, string stack) => $"{stack}_{service.Name}";

    private static IReadOnlyList<ComposeAttachment> Attached(ComposeService service) =>
        service.Networks.Count > 0 || service.NetworkMode is not null
        ? service.Networks
        : [new ComposeAttachment("default", service.At, [], new Dictionary<string, string>())];

    private static NetworkCreateRequest Network(ComposeNetwork network, string stack) => new()
    {
        Name = Name(network, stack),
        Driver = network.Driver ?? "overlay",
        Internal = network.Internal,
        Attachable = network.Attachable,
        Ipam = network.Ipam,
        EnableIpv4 = network.EnableIpv4,
        EnableIpv6 = network.EnableIpv6,
        Options = network.DriverOpts,
        Labels = Labelled(network.Labels, stack),
    };

    internal static string Name(ComposeNetwork network, string stack) =>
        network.Name ?? (network.External ? network.Key : $"{stack}_{network.Key}");

    internal static string Name(ComposePayload payload, string stack) =>
        payload.Name ?? (payload.External ? payload.Key : $"{stack}_{payload.Key}");

    private static LogDriver? Templating(ComposePayload payload) =>
        payload.TemplateDriver is { } driver ? new LogDriver { Name = driver } : null;

    /// <summary>
    /// Refers to secrets and configs by name. The manager fills in the ids, also of those that it creates in the same request.
    /// </summary>
    private static ContainerSpec WithPayloads(ContainerSpec container, ComposeService service, PayloadNames names) =>
        container with
    {
        Secrets = [.. service.Secrets.OrderBy(r => r.File.Name, StringComparer.Ordinal)
            .Select(r => new SecretReference { SecretName = names.Secrets[r.Source], File = r.File })],
        Configs = [.. service.Configs.OrderBy(r => r.File.Name, StringComparer.Ordinal)
            .Select(r => new ConfigReference { ConfigName = names.Configs[r.Source], File = r.File })],
    };

    /// <summary>Forward authentication names a service of the file by its key, and any other by its full name.</summary>
    private static ServiceSpec NameAuthServices(ServiceSpec spec, ComposeFile file, string stack)
    {
        return spec.Orch is { Routes.Count: > 0 } own
            ? spec with { Orch = own with { Routes = [.. own.Routes.Select(route => RouteText.RenameAuthService(route, FullName))] } }
            : spec;

        string FullName(string name) => file.Services.FirstOrDefault(s => s.Name == name) is { } service ? NameOf(service, stack) : name;
    }

    private static ServiceSpec Service(
        ComposeService service, string stack, Dictionary<string, ComposeNetwork> networks, Dictionary<string, ComposeVolume> volumes,
        PayloadNames payloads)
    {
        var image = ImageOf(service, stack);
        return new ServiceSpec
        {
            Name = NameOf(service, stack),
            Labels = Labelled(service.ServiceLabels, stack, (StackSpec.ImageLabel, image)),
            TaskTemplate = new TaskSpec
            {
                ContainerSpec = WithPayloads(service.Container, service, payloads) with
                {
                    Image = image,
                    Labels = Labelled(service.Labels, stack),
                    Orch = service.Container.Orch is { } own ? NameJoined(own, stack) : null,
                    Mounts = [.. service.Container.Mounts.Select(m => Mount(m, stack, volumes, payloads))],
                    Env = [.. service.Environment.OrderBy(e => e.Key, StringComparer.Ordinal)
                        .Select(e => e.Value is null ? e.Key : $"{e.Key}={ForeignTemplates.Escape(e.Value)}")],
                },
                Resources = service.Resources,
                RestartPolicy = service.RestartPolicy,
                Placement = service.Placement,
                LogDriver = service.Logging,
                Networks = service.NetworkMode is { } mode ? [new NetworkAttachmentConfig { Target = mode }] : [.. Attached(service)
                    .Select(a => new NetworkAttachmentConfig
                    {
                        Target = Name(networks[a.Network], stack),
                        Aliases = [service.Name, .. a.Aliases.Where(alias => alias != service.Name)],
                        DriverOpts = a.DriverOpts,
                    })
                    .OrderBy(a => a.Target, StringComparer.Ordinal)],
            },
            Mode = service.Mode,
            UpdateConfig = service.UpdateConfig,
            RollbackConfig = service.RollbackConfig,
            Orch = Extension(service, stack, payloads) is { IsEmpty: false } extension ? extension : null,
            EndpointSpec = new EndpointSpec
            {
                Mode = service.EndpointMode,
                Ports = [.. service.Ports.OrderBy(p => p.PublishedPort).ThenBy(p => p.TargetPort)
                    .ThenBy(p => p.Protocol, StringComparer.Ordinal)],
            },
        };
    }

    private static ContainerExtension NameJoined(ContainerExtension own, string stack)
    {
        return own with { NetworkOf = FullName(own.NetworkOf), PidOf = FullName(own.PidOf), IpcOf = FullName(own.IpcOf) };

        string? FullName(string? key) => key is null ? null : $"{stack}_{key}";
    }

    private static ServiceExtension Extension(ComposeService service, string stack, PayloadNames payloads) => new()
    {
        Routes = [.. service.Routes
            .Select(r => ComposeRoute.RenameSecrets(r.Route, key => payloads.Secrets.GetValueOrDefault(key, key)))
            .Select(route => ComposeRoute.RenamePage(route, key => payloads.Configs.GetValueOrDefault(key, key)))],
        Canary = service.Canary,
        Allow = service.Allow?.ListNames(stack, service.Name) ?? [],
        StableAddresses = service.StableAddresses,
        Priority = service.Priority ?? ServicePriority.Normal,
        RunsBeforeDeploy = service.RunsBeforeDeploy,
        RunsAtEveryDeploy = service.RunsAtEveryDeploy,
        Timeout = service.Timeout,
        Schedule = service.Schedule,
        Autoscale = service.Autoscale,
        DependsOn = [.. service.DependsOn.OrderBy(d => d.Service, StringComparer.Ordinal).Select(d => new ServiceDependency
        {
            Service = $"{stack}_{d.Service}",
            Condition = d.Condition,
            Restart = d.Restart,
            Optional = !d.Required,
        })],
    };

    /// <summary>A secret that the file does not declare keeps its key. That is reported, and the spec is only checked.</summary>
    private static Mount Mount(Mount mount, string stack, Dictionary<string, ComposeVolume> volumes, PayloadNames payloads) =>
        mount.Type is "volume" or ClusterMounts.Type && volumes.TryGetValue(mount.Source ?? "", out var volume)
            ? VolumeConversion.Convert(mount, volume, stack, key => payloads.Secrets.GetValueOrDefault(key, key))
            : mount;

    internal static string Name(ComposeVolume volume, string stack) =>
        volume.Name ?? (volume.External ? volume.Key : $"{stack}_{volume.Key}");

    /// <summary>The cluster volumes that a deploy creates.</summary>
    private static IEnumerable<VolumeCreateRequest> ClusterVolumes(ComposeFile file, string stack, PayloadNames payloads)
    {
        foreach (var volume in file.ClusterVolumes().Where(v => !v.External).OrderBy(v => v.Key, StringComparer.Ordinal))
        {
            var spec = volume.ClusterSpec ?? new();
            yield return new()
            {
                Name = Name(volume, stack), Driver = volume.Driver ?? "", DriverOpts = volume.DriverOpts,
                Labels = Labelled(volume.Labels, stack),
                ClusterVolumeSpec = spec with
                {
                    Secrets = [.. spec.Secrets.Select(s => s with { Secret = payloads.Secrets.GetValueOrDefault(s.Secret, s.Secret) })],
                },
            };
        }
    }

    internal static SortedDictionary<string, string> Labelled(
        IReadOnlyDictionary<string, string> labels, string stack, params ReadOnlySpan<(string Key, string Value)> more)
    {
        var all = new SortedDictionary<string, string>(StringComparer.Ordinal);
        foreach (var (key, value) in labels)
            all[key] = value;
        all[StackSpec.NamespaceLabel] = stack;
        foreach (var (key, value) in more)
            all[key] = value;
        return all;
    }

    /// <summary>The full names of the secrets and configs, by their keys.</summary>
    private sealed record PayloadNames(Dictionary<string, string> Secrets, Dictionary<string, string> Configs);
}
