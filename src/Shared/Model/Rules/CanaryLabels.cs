using System.Globalization;
using Orchestrator.Shared.Model.Formats;

namespace Orchestrator.Shared.Model.Rules;

/// <summary>The service labels that set a canary, for clients that drop <see cref="ServiceSpec.Orch"/>.</summary>
public static class CanaryLabels
{
    public const string Prefix = "orch.canary";
    public const string Replicas = Prefix + ".replicas";
    public const string For = Prefix + ".for";
    public const string Weight = Prefix + ".weight";
    public const string MaxErrors = Prefix + ".max_errors";

    /// <summary>The service's canary, from its own setting or else from its labels; null if it has none.</summary>
    public static CanaryConfig? Effective(ServiceSpec spec) => spec.Orch?.Canary ?? Parse(spec.Labels);

    /// <summary>The service's canary runs, and its update goes on only by <c>service promote</c>.</summary>
    public static bool AwaitsPromotion(Service service) =>
        service.UpdateStatus is { State: UpdateState.Updating, CanarySince: not null, IsPromoted: false }
        && Effective(service.Spec)?.For == TimeSpan.Zero;

    /// <summary>Null if no label is set, or if the count or the time is invalid. Without a count, the canary is one replica.</summary>
    public static CanaryConfig? Parse(IReadOnlyDictionary<string, string> labels)
    {
        var (replicas, time) = (labels.GetValueOrDefault(Replicas), labels.GetValueOrDefault(For));
        var (weight, errors) = (labels.GetValueOrDefault(Weight), labels.GetValueOrDefault(MaxErrors));
        return (replicas ?? time ?? weight ?? errors) is not null
            && ParseReplicas(replicas ?? "1") is { } count && GoDuration.Parse(time ?? "0") is { } length
            ? new()
            {
                Replicas = count,
                For = length,
                Weight = weight is null ? null : Percentage.ParseInteger(weight),
                MaxErrorShare = errors is null ? null : Percentage.ParseShare(errors),
            }
            : null;
    }

    public static ulong? ParseReplicas(string text) =>
        ulong.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out var count) && count > 0 ? count : null;
}
