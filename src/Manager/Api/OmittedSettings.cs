using Orchestrator.Manager.State;
using Orchestrator.Shared.Http;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Networking;
using Orchestrator.Shared.Volumes;

namespace Orchestrator.Manager.Api;

/// <summary>
/// Keeps the settings that orch stores in Docker's own maps, when another client leaves them out: the policy in a volume's labels, and the
/// fixed addresses in a network's options. The stock client drops their keys from a stack file. An empty value removes a setting.
/// </summary>
/// <remarks>Settings with fields of their own are kept by Apply, because there an absent field differs from an empty one.</remarks>
internal sealed class OmittedSettings
{
    private const string OwnHost = "orch";

    /// <summary>One for each volume or network whose settings the request has left out.</summary>
    private readonly List<string> warnings = [];

    private OmittedSettings()
    {
    }

    /// <summary>The command line and the dashboard of every release send this host name and no user agent.</summary>
    internal static bool AreKnownTo(ApiRequest request) =>
        request.Http.Request is { Host.Value: OwnHost, Headers.UserAgent.Count: 0 };

    /// <param name="stored">The spec whose settings stay; null if the request states all of them.</param>
    internal static Warned<ServiceSpec> Merge(ClusterState state, ServiceSpec spec, ServiceSpec? stored)
    {
        var settings = new OmittedSettings();
        return new(settings.MergeService(state, spec, stored), settings.warnings);
    }

    private ServiceSpec MergeService(ClusterState state, ServiceSpec spec, ServiceSpec? stored)
    {
        var (task, old) = (spec.TaskTemplate, stored?.TaskTemplate ?? new());
        if (task.ContainerSpec is { } container)
            task = task with { ContainerSpec = container with { Mounts = [.. container.Mounts.Select(m => Merge(m, old))] } };
        return spec with
        {
            Networks = [.. spec.Networks.Select(network => Merge(state, network, old))],
            TaskTemplate = task with { Networks = [.. task.Networks.Select(network => Merge(state, network, old))] },
        };
    }

    private Mount Merge(Mount mount, TaskSpec old)
    {
        if (mount.Type != "volume")
            return mount;
        var sent = VolumeMounts.Labels(mount);
        var same = VolumeMounts.All(old).Where(other => other.Source == mount.Source).OrderBy(other => other.Target != mount.Target);
        var kept = same.Take(1).SelectMany(VolumeMounts.Settings).Where(label => !IsSuperseded(label.Key, sent));
        return Merge(sent, kept, IsVolumeSetting, $"volume {mount.Source}") is { } labels
            ? mount with { VolumeOptions = (mount.VolumeOptions ?? new()) with { Labels = labels } }
            : mount;
    }

    private NetworkAttachmentConfig Merge(ClusterState state, NetworkAttachmentConfig network, TaskSpec old)
    {
        var id = state.NetworkNamed(network.Target)?.Id.Value ?? network.Target;
        var kept = old.Networks.Where(other => other.Target == id).SelectMany(other => other.DriverOpts);
        return Merge(network.DriverOpts, kept, KeptAddresses.IsFixedOption, $"the service on network {network.Target}") is { } all
            ? network with { DriverOpts = all }
            : network;
    }

    /// <summary>Null if the map stays as it was sent.</summary>
    private Dictionary<string, string>? Merge(
        IReadOnlyDictionary<string, string> sent, IEnumerable<KeyValuePair<string, string>> stored, Func<string, bool> isSetting,
        string subject)
    {
        var kept = stored.Where(pair => isSetting(pair.Key) && !sent.ContainsKey(pair.Key)).ToList();
        var given = sent.Where(pair => pair.Value is not "" || !isSetting(pair.Key)).ToList();
        if (kept.Count > 0)
        {
            warnings.Add($"{subject} keeps the settings that this client left out ({string.Join(", ", kept.Select(pair => pair.Key))}): "
                + "change them with orch, or remove one by an empty value");
        }

        return kept.Count == 0 && given.Count == sent.Count ? null : given.Concat(kept).ToDictionary(StringComparer.Ordinal);
    }

    private static bool IsVolumeSetting(string label) => label == VolumeLabels.Backup || VolumeLabels.IsPolicy(label);

    /// <summary>A label replaces those below and above it. Without copies, only the data mode and the backups have a meaning.</summary>
    private static bool IsSuperseded(string label, IReadOnlyDictionary<string, string> sent) =>
        sent.Keys.Any(other => IsVolumeSetting(other) && (IsBelow(label, other) || IsBelow(other, label)))
        || (sent.GetValueOrDefault(VolumeLabels.Copies) is "" or "0" && label != VolumeLabels.Data && !IsBelow(label, VolumeLabels.Backup));

    private static bool IsBelow(string label, string parent) => label.StartsWith(parent + ".", StringComparison.Ordinal);
}
