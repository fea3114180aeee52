namespace Orchestrator.Shared.Model.Compose;

/// <summary>The release that created a stack, oldest first. It selects the <see cref="ReleaseRule"/>s. No upgrade changes it.</summary>
public enum StackRelease
{
    /// <summary>Another client, or a release before 0.13.0.</summary>
    Unknown,
    V13,
    V14,

    /// <summary>Also every later release, because the defaults are frozen.</summary>
    V15,
}

/// <summary>Reads and writes the <see cref="StackRelease"/> in the labels of a service.</summary>
/// <remarks>Only this release writes <see cref="Label"/>. An earlier one is known by the other labels that it wrote.</remarks>
public static class StackReleases
{
    public const string Label = "orch.release";

    private const string Text13 = "0.13", Text15 = "0.15";

    /// <summary>Whether a deploy writes the label to record a service's rules.</summary>
    public static bool IsRuleLabel(string name) => name is Label or Dialect.Label or ComposeRules.Label;

    public static StackRelease FromLabels(IReadOnlyDictionary<string, string> labels)
    {
        if (labels.TryGetValue(Label, out var text))
            return text == Text13 ? StackRelease.V13 : StackRelease.V15;
        if (labels.ContainsKey(Dialect.Label))
            return StackRelease.V14;
        return labels.ContainsKey(ComposeRules.Label) ? StackRelease.V13 : StackRelease.Unknown;
    }

    /// <summary>A stack is as old as its oldest service. One without services is new.</summary>
    public static StackRelease FromServices(IEnumerable<ServiceSpec> services) =>
        services.Select(service => FromLabels(service.Labels)).DefaultIfEmpty(StackRelease.V15).Min();

    /// <summary>The label's value for a service that has a dialect; null if it needs no label.</summary>
    public static string? FindLabelValue(StackRelease release) => release switch
    {
        StackRelease.V13 => Text13,
        StackRelease.V14 => null,
        _ => Text15,
    };

    /// <summary>A client of 0.14.0 leaves the label out, which must not give the stack the rules of that release.</summary>
    /// <param name="stored">Null for a new service.</param>
    public static ServiceSpec Keep(ServiceSpec spec, ServiceSpec? stored)
    {
        if (FromLabels(spec.Labels) != StackRelease.V14 || stored?.Labels.GetValueOrDefault(Label) is not { } text)
            return spec;
        return spec with { Labels = new Dictionary<string, string>(spec.Labels, StringComparer.Ordinal) { [Label] = text } };
    }
}
