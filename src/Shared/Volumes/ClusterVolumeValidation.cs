using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Engine;
using Orchestrator.Shared.Model.Volumes.Csi;
using Orchestrator.Shared.Validation;

namespace Orchestrator.Shared.Volumes;

/// <summary>Checks the request for a cluster volume, and a service's mount of one.</summary>
public static class ClusterVolumeValidation
{
    /// <summary>The longest name that a CSI plugin has to accept.</summary>
    private const int MaxNameLength = 128;

    private const string Spec = "ClusterVolumeSpec";

    public static IReadOnlyList<Problem> Check(VolumeCreateRequest request)
    {
        var found = new ProblemCollector();
        var spec = request.ClusterVolumeSpec ?? new();
        found.When(
            !IsName(request.Name), "Name",
            $"a cluster volume needs a name of 2 to {MaxNameLength} letters, digits, '_', '.' and '-' that begins with a letter or digit");
        found.When(request.Driver is "" or "local", "Driver", "a cluster volume needs the name of a CSI plugin as its driver");
        found.When(
            spec.AccessMode is { MountVolume: not null, BlockVolume: not null }, $"{Spec}.AccessMode",
            "a cluster volume is a mount volume or a block volume, not both");
        found.When(
            spec.CapacityRange is { RequiredBytes: < 0 } or { LimitBytes: < 0 }, $"{Spec}.CapacityRange", "a size must not be negative");
        found.When(
            spec.CapacityRange is { LimitBytes: > 0 } range && range.LimitBytes < range.RequiredBytes, $"{Spec}.CapacityRange",
            "the limit of the size is below the required size");
        found.When(
            spec.Secrets.Any(secret => secret.Secret.Length == 0 || !IsSecretKey(secret.Key)), $"{Spec}.Secrets",
            "each secret needs a key of letters, digits, '_', '.' and '-', and the name of a secret");
        foreach (var twice in spec.Secrets.GroupBy(secret => secret.Key, StringComparer.Ordinal).Where(same => same.Count() > 1))
            found.Add($"{Spec}.Secrets", $"the key '{twice.Key}' is given twice");
        if (spec.AccessibilityRequirements is { } topologies)
            CheckTopologies(found, topologies);
        return found.Problems;
    }

    internal static void CheckMount(ProblemCollector found, Mount mount, string where)
    {
        var source = mount.Source ?? "";
        if (source.Contains("{{", StringComparison.Ordinal))
        {
            found.Add(
                where,
                $"the cluster volume at '{mount.Target}' cannot be named by a template: "
                + "with the source group:NAME each slot keeps a volume of its own");
        }
        else if (ClusterMounts.GroupOf(source) is null && !IsName(source))
        {
            found.Add(where, $"the cluster mount at '{mount.Target}' needs the name of a volume, or group:NAME, as its source");
        }

        found.When(
            mount is not { BindOptions: null, VolumeOptions: null, TmpfsOptions: null }, where,
            $"the cluster mount at '{mount.Target}' must not have bind, volume or tmpfs options");
    }

    private static void CheckTopologies(ProblemCollector found, AccessibilityRequirements topologies)
    {
        const string Where = Spec + ".AccessibilityRequirements";
        found.When(
            topologies.Requisite.Concat(topologies.Preferred)
                .Any(t => t.Segments.Count == 0 || t.Segments.Any(s => s.Key.Length == 0 || string.IsNullOrEmpty(s.Value))),
            Where, "a topology needs at least one segment, each with a key and a value");
        found.When(
            topologies.Requisite.Count > 0 && topologies.Preferred.Any(preferred => !topologies.Requisite.Any(t => IsSame(t, preferred))),
            Where + ".Preferred", "a preferred topology must be one of the required ones");

        static bool IsSame(VolumeTopology a, VolumeTopology b) =>
            a.Segments.Count == b.Segments.Count && a.Segments.All(b.Segments.Contains);
    }

    private static bool IsName(string name) => name.Length <= MaxNameLength && VolumeMountValidation.IsName(name);

    private static bool IsSecretKey(string key) => key.Length > 0 && key.All(c => char.IsAsciiLetterOrDigit(c) || c is '_' or '.' or '-');
}
