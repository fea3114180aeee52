namespace Orchestrator.Shared.Model.Rules;

/// <summary>The service labels <c>orch.autoscale.OPTION</c>, for clients that drop <see cref="ServiceSpec.Orch"/>.</summary>
/// <remarks>Apply depends on the results, so a change here needs a <see cref="ClusterCapability"/>.</remarks>
public static class AutoscaleLabels
{
    public const string Prefix = "orch.autoscale";

    private const string Max = Prefix + ".max";

    /// <summary>The service's own setting, or else that of its labels; null if it is not autoscaled.</summary>
    public static AutoscaleConfig? Effective(ServiceSpec spec) =>
        spec.Mode is { IsGlobal: false, IsJob: false } ? spec.Orch?.Autoscale ?? Parse(spec.Labels) : null;

    public static bool IsLabel(string key) => key == Prefix || key.StartsWith(Prefix + ".", StringComparison.Ordinal);

    /// <summary>Null without a maximum, or if a value is invalid.</summary>
    public static AutoscaleConfig? Parse(IReadOnlyDictionary<string, string> labels)
    {
        AutoscaleConfig? config = labels.ContainsKey(Max) ? new() : null;
        for (var i = 0; config is not null && i < AutoscaleOptions.Keys.Count; i++)
        {
            if (labels.GetValueOrDefault($"{Prefix}.{AutoscaleOptions.Keys[i]}") is { } text)
                config = AutoscaleOptions.Set(config, AutoscaleOptions.Keys[i], text);
        }

        return config;
    }
}
