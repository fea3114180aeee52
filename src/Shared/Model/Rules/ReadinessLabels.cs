using System.Globalization;
using System.Text.Json;
using Orchestrator.Shared.Model.Formats;

namespace Orchestrator.Shared.Model.Rules;

/// <summary>
/// The service labels that set a readiness check, for clients that drop <see cref="ContainerSpec.Orch"/>. The manager that receives a spec
/// copies the check into its template, so a changed label replaces the tasks as a changed check does.
/// </summary>
public static class ReadinessLabels
{
    public const string Prefix = "orch.readiness";
    public const string Test = Prefix + ".test";
    public const string Interval = Prefix + ".interval";
    public const string Timeout = Prefix + ".timeout";
    public const string Retries = Prefix + ".retries";
    public const string StartPeriod = Prefix + ".start_period";
    public const string StartInterval = Prefix + ".start_interval";

    /// <summary>Null without a valid test. Other labels that are invalid count as missing; validation refuses them.</summary>
    public static HealthConfig? Parse(IReadOnlyDictionary<string, string> labels)
    {
        return labels.GetValueOrDefault(Test) is not { } text || ParseTest(text) is not { } test ? null : new()
        {
            Test = test,
            Interval = Time(Interval),
            Timeout = Time(Timeout),
            Retries = ParseRetries(labels.GetValueOrDefault(Retries, "0")) ?? 0,
            StartPeriod = Time(StartPeriod),
            StartInterval = Time(StartInterval),
        };

        TimeSpan Time(string label) => GoDuration.Parse(labels.GetValueOrDefault(label, "0")) ?? TimeSpan.Zero;
    }

    /// <summary>A command for the shell, or a JSON list such as <c>["CMD","pg_isready"]</c> for an image without one.</summary>
    public static IReadOnlyList<string>? ParseTest(string text)
    {
        if (!text.StartsWith("[\"", StringComparison.Ordinal))
            return string.IsNullOrWhiteSpace(text) ? null : ["CMD-SHELL", text];
        try
        {
            using var list = JsonDocument.Parse(text);
            return [.. list.RootElement.EnumerateArray().Select(word => word.GetString() ?? throw new JsonException())];
        }
        catch (Exception e) when (e is JsonException or InvalidOperationException)
        {
            return null; // the caller names the label or the flag
        }
    }

    public static int? ParseRetries(string text) =>
        int.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out var count) ? count : null;

    public static bool AreEqual(HealthConfig? a, HealthConfig? b) => a is null || b is null
        ? ReferenceEquals(a, b)
        : a.Test.SequenceEqual(b.Test, StringComparer.Ordinal) && a with { Test = b.Test } == b;

    /// <summary>Makes the template's check follow the labels, unless the request itself sets another check.</summary>
    /// <param name="stored">The spec that an update replaces, whose settings the client may have dropped or sent back.</param>
    public static ServiceSpec CopyToTemplate(ServiceSpec spec, ServiceSpec? stored = null)
    {
        var labelled = Parse(spec.Labels);
        if (spec.TaskTemplate.ContainerSpec is not { } container || (labelled is null && (stored is null || Parse(stored.Labels) is null)))
            return spec;
        var before = stored?.TaskTemplate.ContainerSpec?.Orch;
        var own = container.Orch ?? before ?? new();
        return own.Readiness is not null && !AreEqual(own.Readiness, before?.Readiness)
            ? spec
            : spec with
            {
                TaskTemplate = spec.TaskTemplate with { ContainerSpec = container with { Orch = own with { Readiness = labelled } } },
            };
    }
}
