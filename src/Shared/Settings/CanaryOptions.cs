using System.Globalization;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Formats;
using Key = Orchestrator.Shared.Settings.SettingKey<Orchestrator.Shared.Model.CanaryConfig>;

namespace Orchestrator.Shared.Settings;

/// <summary>The keys of <c>x-orch.canary</c>.</summary>
public static class CanaryOptions
{
    private static readonly TimeSpan MaxTime = TimeSpan.FromDays(365);

    private static readonly SettingSyntax<ulong?> Replicas = new(
        SettingShape.Number, "a whole number from 1",
        text => ulong.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out var n) && n > 0 ? n : null, n => $"{n}")
    {
        Placeholder = "uint",
    };

    private static readonly SettingSyntax<int?> Weight =
        new(SettingShape.Text, "a whole percentage from 0% to 100%", Percentage.ParseInteger, n => $"{n}%") { Placeholder = "percent" };

    private static readonly SettingSyntax<double?> Share = new(
        SettingShape.Text, "a percentage below 100%, such as 5% or 0.5%", Percentage.ParseShare,
        share => share is >= 0 and <= 1 ? Percentage.Format(share.Value) : $"{share * 100}%")
    {
        Placeholder = "percent", IsInRange = share => share < 1,
    };

    public static ServiceSetting<CanaryConfig> Table { get; } = new(
    [
        Key.Mapping("canary"),
        Key.Create("canary.replicas", Replicas, c => c.Replicas, (c, v) => c with { Replicas = v ?? 1 },
            "the number of tasks that get a new version before the others; 1 by default"),
        Key.Create("canary.for", SettingSyntax.Duration("a duration of up to 365 days, such as 90s or 5m", time => time <= MaxTime),
            c => c.For, (c, v) => c with { For = v ?? default },
            "the time until the other tasks are updated; with 0, the default, they wait for `orch service promote`"),
        Key.Create("canary.weight", Weight, c => c.Weight, (c, v) => c with { Weight = v },
            "the canary's share of the requests to the service's routes, such as `10%`") with { IsRemovable = true },
        Key.Create("canary.max_errors", Share, c => c.MaxErrorShare, (c, v) => c with { MaxErrorShare = v },
            "the error rate of requests above which the update fails, such as `5%`")
            with { IsRemovable = true, Property = nameof(CanaryConfig.MaxErrorShare) },
    ])
    {
        Noun = "a canary", Blank = new() { Replicas = 1 }, Strict = ["replicas", "for"],
        Own = spec => spec.Orch?.Canary, WithOwn = (spec, canary) => spec with { Orch = (spec.Orch ?? new()) with { Canary = canary } },
    };

    public static CanaryConfig? Effective(ServiceSpec spec) => Table.Effective(spec);

    /// <summary>The service's canary runs, and its update goes on only by <c>service promote</c>.</summary>
    public static bool AwaitsPromotion(Service service) =>
        service.UpdateStatus is { State: UpdateState.Updating, CanarySince: not null, IsPromoted: false }
        && Effective(service.Spec)?.For == TimeSpan.Zero;
}
