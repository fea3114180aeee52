using Orchestrator.Shared.Model;
using Orchestrator.Shared.Validation;
using Orchestrator.Worker.Engine;
using Orchestrator.Worker.Images.Build.Caches;

namespace Orchestrator.Daemon.Settings;

/// <summary>The settings below <c>builder.gc</c>. Sizes are texts such as <c>20GB</c>; empty: not given.</summary>
public sealed record BuildCacheOptions
{
    private const string KeepFlag = "--builder-keep-storage", ReservedFlag = "--builder-reserved-space";
    private const string MaxUsedFlag = "--builder-max-used-space", FreeFlag = "--builder-min-free-space";

    private bool IsLimited { get; init; } = true;
    private string Keep { get; init; } = "";
    private string Reserved { get; init; } = "";
    private string MaxUsed { get; init; } = "";
    private string Free { get; init; } = "";

    internal static IEnumerable<DaemonSetting> Settings =>
    [
        new("--builder-gc", "builder.gc.enabled", SettingKind.Switch, "Keep the build cache within its limits (default true)",
            (o, v) => o with { BuildCache = o.BuildCache with { IsLimited = v[0] == "true" } }) { IsLive = true },
        Size(ReservedFlag, "defaultReservedSpace", "Amount of build cache that is always kept", (c, v) => c with { Reserved = v }),
        Size(KeepFlag, "defaultKeepStorage", $"Older name of {ReservedFlag}", (c, v) => c with { Keep = v }),
        Size(MaxUsedFlag, "defaultMaxUsedSpace", "Maximum size of the build cache", (c, v) => c with { MaxUsed = v }),
        Size(FreeFlag, "defaultMinFreeSpace", "Prune the build cache when free disk space falls below this", (c, v) => c with { Free = v }),
    ];

    /// <inheritdoc cref="EngineSettings.BuildCache"/>
    internal CacheLimits? Limits => IsLimited ? new(Bytes(Reserved.Length > 0 ? Reserved : Keep), Bytes(MaxUsed), Bytes(Free)) : null;

    internal IEnumerable<Problem> Check() =>
        new (string Flag, string Text)[] { (KeepFlag, Keep), (ReservedFlag, Reserved), (MaxUsedFlag, MaxUsed), (FreeFlag, Free) }
            .Where(size => size.Text.Length > 0 && Read(size.Text) is null)
            .Select(size => new Problem(size.Flag, $"'{size.Text}' is not a size such as 20GB"));

    private static long Bytes(string text) => Read(text) ?? 0;

    /// <summary>Docker also takes <c>20 GiB</c> here.</summary>
    internal static long? Read(string text) =>
        LogOptions.Size(text.Replace(" ", "", StringComparison.Ordinal).Replace("ib", "b", StringComparison.OrdinalIgnoreCase));

    private static DaemonSetting Size(string flag, string key, string help, Func<BuildCacheOptions, string, BuildCacheOptions> set) =>
        new(flag, $"builder.gc.{key}", SettingKind.Text, help, (o, v) => o with { BuildCache = set(o.BuildCache, v[0]) })
        {
            HelpName = "bytes", IsLive = true,
        };
}
