using System.Collections.Frozen;
using Orchestrator.Manager.State.Tables;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Rules;
using Orchestrator.Shared.Model.Templates;
using Orchestrator.Shared.Model.Volumes;

namespace Orchestrator.Manager.State.Rules;

/// <summary>A mount of a volume that can belong to slots.</summary>
/// <param name="Name">With its template filled in.</param>
internal sealed record SlotVolume(string Name, Mount Mount)
{
    /// <summary>Only <c>data: local</c> on the volume itself lets an update run two writers.</summary>
    internal bool NeedsOneWriter => !Mount.ReadOnly && Mount.VolumeOptions?.Labels.GetValueOrDefault(VolumeLabels.Data) != "local";
}

/// <summary>
/// Finds the volumes of a template that can belong to slots: orch stores their data, and each task of a slot gets the same.
/// </summary>
/// <remarks>Apply depends on the results, so a change here needs a <see cref="ClusterCapability"/>.</remarks>
internal static class SlotVolumes
{
    private const int MaxTemplateWork = 4096;

    internal static bool AreMountedBy(ServiceTask task) =>
        task is { Slot: > 0, Spec.ContainerSpec.Mounts: { Count: > 0 } mounts } && mounts.Any(IsOwnable);

    internal static IEnumerable<SlotVolume> For(ServiceTask task) =>
        AreMountedBy(task) ? For(task.Spec, task.ServiceId, task.ServiceName, task.Slot) : [];

    internal static IEnumerable<SlotVolume> For(Service service, TaskSpec template, int slot) =>
        slot > 0 ? For(template, service.Id, service.Spec.Name, slot) : [];

    internal static bool Mounts(ServiceTask task, string volume) => For(task).Any(mounted => mounted.Name == volume);

    internal static bool IsPerSlot(Mount mount) => mount.Source!.Contains(".Slot", StringComparison.Ordinal) && IsTemplate(mount.Source);

    /// <summary>Equal for the mounts of services that share a volume, or one for each slot.</summary>
    internal static string Key(ServiceId service, Mount mount) =>
        IsTemplate(mount.Source!) && mount.Source!.Contains(".Service", StringComparison.Ordinal)
            ? $"{service}/{mount.Source}" : mount.Source!;

    /// <summary>
    /// The keys of the service's volumes. It claims one that a slot writes alone, or to which it gives copies or backups.
    /// </summary>
    internal static IEnumerable<(string Key, bool IsClaim)> Keys(Service? service) =>
        service is not { PendingDelete: false, Spec: { Mode.IsGlobal: false, TaskTemplate.ContainerSpec.Mounts: { Count: > 0 } mounts } }
            ? []
            : mounts.Where(IsOwnable).GroupBy(mount => Key(service.Id, mount), StringComparer.Ordinal)
                .Select(same =>
                    (same.Key, same.Any(mount => (IsSingle(service) || IsPerSlot(mount)) && (!mount.ReadOnly || HasPolicy(mount)))));

    internal static bool IsSingle(Service service) => ServiceIndex.SlotsOf(service.Spec.Mode) <= 1;

    /// <summary>The options with which any node creates the volume: those of the mount, with their templates filled in.</summary>
    internal static VolumeOptions? Options(Service service, int slot, Mount mount) => mount.VolumeOptions is not { } options ? null : new()
    {
        Labels = Fill(options.Labels, service, slot),
        DriverConfig = options.DriverConfig is { } driver ? driver with { Options = Fill(driver.Options, service, slot) } : null,
    };

    private static SortedDictionary<string, string> Fill(IReadOnlyDictionary<string, string> values, Service service, int slot) => new(
        values.ToDictionary(v => v.Key, v => Render(v.Value, service.Id, service.Spec.Name, slot) ?? v.Value, StringComparer.Ordinal),
        StringComparer.Ordinal);

    private static IEnumerable<SlotVolume> For(TaskSpec template, ServiceId service, string serviceName, int slot) =>
        from mount in template.ContainerSpec?.Mounts ?? []
        where IsOwnable(mount)
        let name = Render(mount.Source!, service, serviceName, slot)
        where name is { Length: > 0 }
        select new SlotVolume(name, mount);

    private static bool HasPolicy(Mount mount) => mount.VolumeOptions is { } options
        && VolumeLabels.Parse(options.Labels) is { Data: VolumeDataMode.Follow } or { Copies: > 0 } or { Backup: not null };

    /// <summary>With a device, a type or mount options, the volume's data is somewhere else than in orch's data root.</summary>
    internal static bool IsOwnable(Mount mount) => mount is { Type: "volume", Source.Length: > 0 } && VolumeDrivers.PluginOf(mount) is null
        && mount.VolumeOptions?.DriverConfig?.Options.Keys.Any(option => option is "device" or "type" or "o") != true;

    private static bool IsTemplate(string text) => text.Contains("{{", StringComparison.Ordinal);

    /// <summary>Null if the text fails, or depends on the task, its node or the service's labels: two samples then differ.</summary>
    private static string? Render(string text, ServiceId service, string serviceName, int slot)
    {
        if (!IsTemplate(text))
            return text;
        if (text.Length > MaxTemplateWork || text.Contains(".Labels", StringComparison.Ordinal)
            || text.Contains(".Node", StringComparison.Ordinal))
            return null;
        try
        {
            return Sample("a") is var first && first == Sample("bb") ? first : null;
        }
        catch (TemplateException)
        {
            return null; // the node rejects the task with the reason
        }

        string Sample(string varied)
        {
            var task = new ServiceTask
            {
                Id = new(varied), Spec = new(), ServiceId = service, ServiceName = serviceName, Slot = slot, NodeId = new(varied),
            };
            var context = TaskTemplates.Context(task, FrozenDictionary<string, string>.Empty, varied, varied);
            return TaskTemplates.Render(text, context, new("task", MaxTemplateWork, MaxTemplateWork));
        }
    }
}
