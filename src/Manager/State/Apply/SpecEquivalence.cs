using Orchestrator.Manager.State.Replay;
using Orchestrator.Manager.State.Tasks;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Compatibility;
using Orchestrator.Shared.Model.Formats;
using Orchestrator.Shared.Model.Json;
using Orchestrator.Shared.SharedFolders;
using Orchestrator.Shared.Validation;
using Orchestrator.Shared.Volumes;

namespace Orchestrator.Manager.State.Apply;

/// <summary>
/// Compares specs by what they mean. Clients write the same settings in different ways: one leaves out a default that another one writes,
/// and lists without an order are sorted differently. Tasks need not be replaced for that.
/// </summary>
/// <remarks>
/// Apply depends on the result: a change here or in <see cref="ServiceDefaults"/> needs a <see cref="ClusterCapability"/>.
/// </remarks>
internal static class SpecEquivalence
{
    internal static bool IsSame(ServiceSpec a, ServiceSpec b)
    {
        (a, b) = WithoutUnknownPlatforms(a, b);
        return StateJson.Same(a, b, StateJson.ServiceSpec) || StateJson.Same(Plain(a), Plain(b), StateJson.ServiceSpec);
    }

    /// <summary>Compares only the tasks. Both specs are of one service, so their modes are of one kind.</summary>
    internal static bool HasSameTasks(ServiceSpec a, ServiceSpec b) =>
        IsSame(a.Mode, VolumeMounts.WithoutSettings(a.TaskTemplate), VolumeMounts.WithoutSettings(b.TaskTemplate))
        && SharedFolderMounts.Names(a.TaskTemplate).ToHashSet().SetEquals(SharedFolderMounts.Names(b.TaskTemplate));

    /// <summary>The same by the rules of the draft's entry. In older ones, the settings of volumes are part of a task.</summary>
    internal static bool HasSameTasks(Draft draft, ServiceSpec a, ServiceSpec b) =>
        !draft.Has(ApplyChanges.VolumeSettings) ? IsSame(a.Mode, a.TaskTemplate, b.TaskTemplate)
        : HasSameTasks(a, b) && (draft.Has(ApplyChanges.BoundedFailover)
            || VolumeMounts.FailoverSettings(a.TaskTemplate).ToHashSet().SetEquals(VolumeMounts.FailoverSettings(b.TaskTemplate)));

    /// <summary>The tasks differ at most in the versions of their secrets and configs. Such a change starts no run of a job.</summary>
    internal static bool HasSameWork(Draft draft, ServiceSpec a, ServiceSpec b) =>
        draft.Has(ApplyChanges.JobControl) && HasSameTasks(draft, WithoutVersions(a), WithoutVersions(b));

    private static ServiceSpec WithoutVersions(ServiceSpec spec) => spec.TaskTemplate.ContainerSpec is not { } container ? spec : spec with
    {
        TaskTemplate = spec.TaskTemplate with
        {
            ContainerSpec = container with
            {
                Secrets = [.. container.Secrets.Select(secret => secret with { SecretId = secret.SecretName })],
                Configs = [.. container.Configs.Select(config => config with { ConfigId = config.ConfigName })],
            },
        },
    };

    private static bool IsSame(ServiceMode mode, TaskSpec a, TaskSpec b) =>
        IsSame(new() { Mode = mode, TaskTemplate = a }, new() { Mode = mode, TaskTemplate = b });

    internal static bool HasSamePorts(ServiceSpec a, ServiceSpec b) =>
        IsSame(new() { EndpointSpec = a.EndpointSpec }, new() { EndpointSpec = b.EndpointSpec });

    /// <summary>
    /// Completes the spec from a stack file by what such a file cannot say: how often an update was forced, and the image's platforms.
    /// </summary>
    internal static ServiceSpec Complete(ServiceSpec spec, ServiceSpec old) =>
        KeepPlatforms(
            spec with
            {
                TaskTemplate = spec.TaskTemplate with
                {
                    ForceUpdate = Math.Max(spec.TaskTemplate.ForceUpdate, old.TaskTemplate.ForceUpdate),
                },
            },
            old);

    /// <summary>Keeps the platforms of an image that stays the same if the client did not ask for them again.</summary>
    internal static ServiceSpec KeepPlatforms(ServiceSpec spec, ServiceSpec old)
    {
        var (task, before) = (spec.TaskTemplate, old.TaskTemplate);
        return IsSameContent(task, before) && task.Placement is null or { Platforms.Count: 0 }
            && before.Placement is { Platforms: { Count: > 0 } platforms }
            ? spec with { TaskTemplate = task with { Placement = (task.Placement ?? new()) with { Platforms = platforms } } }
            : spec;
    }

    /// <summary>If only one of the specs has the platforms of their common image, they do not count.</summary>
    private static (ServiceSpec, ServiceSpec) WithoutUnknownPlatforms(ServiceSpec a, ServiceSpec b)
    {
        var isKnownOnce = IsSameContent(a.TaskTemplate, b.TaskTemplate)
            && (a.TaskTemplate.Placement?.Platforms.Count > 0) != (b.TaskTemplate.Placement?.Platforms.Count > 0);
        return isKnownOnce ? (Without(a), Without(b)) : (a, b);

        static ServiceSpec Without(ServiceSpec spec) => spec.TaskTemplate.Placement is not { } placement ? spec : spec with
        {
            TaskTemplate = spec.TaskTemplate with { Placement = placement with { Platforms = [] } },
        };
    }

    private static bool IsSameContent(TaskSpec a, TaskSpec b) =>
        a.WithPinnedImage().ContainerSpec?.Image is { } image && image.Contains('@', StringComparison.Ordinal)
        && image == b.WithPinnedImage().ContainerSpec?.Image;

    /// <summary>
    /// The spec as any other one with the same meaning: with defaults filled in, lists without an order sorted, and nothing that is there
    /// but empty.
    /// </summary>
    internal static ServiceSpec Plain(ServiceSpec spec)
    {
        spec = ServiceDefaults.Fill(spec);
        var (task, endpoint) = (spec.TaskTemplate.WithPinnedImage(), spec.EndpointSpec!);
        return spec with
        {
            Labels = Sorted(spec.Labels),
            EndpointSpec = endpoint with
            {
                Ports = [.. endpoint.Ports.OrderBy(p => p.TargetPort).ThenBy(p => p.PublishedPort)
                    .ThenBy(p => p.Protocol, StringComparer.Ordinal)
                    .ThenBy(p => p.PublishMode, StringComparer.Ordinal).ThenBy(p => p.HostIp, StringComparer.Ordinal)],
            },
            TaskTemplate = task with
            {
                Networks = [.. task.Networks.Select(
                    n => n with { Aliases = Sorted(n.Aliases.Distinct(StringComparer.Ordinal)), DriverOpts = Sorted(n.DriverOpts) })],
                LogDriver = Plain(task.LogDriver),
                ContainerSpec = task.ContainerSpec is { } container ? Plain(container) : null,
            },
        };
    }

    /// <summary>A node's default driver counts as json-file, which it is unless the operator chose another one.</summary>
    private static LogDriver? Plain(LogDriver? driver) => driver is null or { Name: "" or LogOptions.JsonFile, Options.Count: 0 }
        ? null
        : new() { Name = driver.Name.Length == 0 ? LogOptions.JsonFile : driver.Name, Options = Sorted(driver.Options) };

    private static VolumeOptions? Plain(VolumeOptions? volume) => Given(volume) is not { } given ? null : given with
    {
        Labels = Sorted(given.Labels),
        DriverConfig = Given(given.DriverConfig) is { } driver ? driver with { Options = Sorted(driver.Options) } : null,
    };

    private static ContainerSpec Plain(ContainerSpec container) => container with
    {
        Image = ImageReference.TryParse(container.Image, out var name, out _) ? name!.Canonical : container.Image,
        Labels = Sorted(container.Labels),
        Hostname = Given(container.Hostname),
        Dir = Given(container.Dir),
        User = Given(container.User),
        StopSignal = Given(container.StopSignal),
        Init = container.Init == true ? true : null,
        Privileges = Given(container.Privileges),
        Healthcheck = Given(container.Healthcheck),
        Sysctls = Sorted(container.Sysctls),
        CapabilityAdd = Sorted(container.CapabilityAdd),
        CapabilityDrop = Sorted(container.CapabilityDrop),
        Ulimits = [.. container.Ulimits.OrderBy(u => u.Name, StringComparer.Ordinal)],
        Secrets = [.. container.Secrets.OrderBy(s => s.SecretId, StringComparer.Ordinal).ThenBy(s => s.File?.Name, StringComparer.Ordinal)],
        Configs = [.. container.Configs.OrderBy(c => c.ConfigId, StringComparer.Ordinal).ThenBy(c => c.File?.Name, StringComparer.Ordinal)],
        Mounts = [.. container.Mounts.OrderBy(m => m.Target, StringComparer.Ordinal).Select(m => m with
        {
            Source = m.Type == "bind" && m.Source is { Length: > 1 } path ? path.TrimEnd('/') : m.Source,
            BindOptions = Given(m.BindOptions), VolumeOptions = Plain(m.VolumeOptions), TmpfsOptions = Given(m.TmpfsOptions),
        })],
    };

    private static string? Given(string? text) => string.IsNullOrEmpty(text) ? null : text;

    /// <summary>Null if nothing in the value is set.</summary>
    private static T? Given<T>(T? value) where T : class, new() =>
        value is null || ModelJson.Write(value).AsSpan().SequenceEqual(ModelJson.Write(new T())) ? null : value;

    private static IReadOnlyList<string> Sorted(IEnumerable<string> texts) => [.. texts.Order(StringComparer.Ordinal)];

    private static SortedDictionary<string, string> Sorted(IReadOnlyDictionary<string, string> pairs)
    {
        var sorted = new SortedDictionary<string, string>(StringComparer.Ordinal);
        foreach (var (key, value) in pairs)
            sorted[key] = value;
        return sorted;
    }
}
