using System.Text.Json;
using Orchestrator.Shared.Model;
using Key = Orchestrator.Shared.Settings.SettingKey<Orchestrator.Shared.Model.HealthConfig>;

namespace Orchestrator.Shared.Settings;

/// <summary>
/// The labels and flags of a readiness check; stack files write it as they write a health check. The manager that receives a spec copies
/// the labels into its template, so a changed label replaces the tasks as a changed check does.
/// </summary>
public static class ReadinessLabels
{
    private static readonly SettingSyntax<IReadOnlyList<string>?> Test =
        new(SettingShape.Text, "a command for the shell, or a list such as [\"CMD\",\"pg_isready\"]", ParseTest, _ => null);

    private static readonly SettingSyntax<TimeSpan?> Time = SettingSyntax.Duration("a duration such as 500ms, 5s or 2m", _ => true);

    public static ServiceSetting<HealthConfig> Table { get; } = new(
    [
        Key.Mapping("readiness"),
        Key.Create("readiness.test", Test, null, (c, v) => c with { Test = v! },
            "the command that must succeed for a task to get traffic") with { IsRequired = true, Flag = "readiness-cmd" },
        Key.Create("readiness.interval", Time, null, (c, v) => c with { Interval = v ?? default },
            "the time between checks of a ready task"),
        Key.Create("readiness.timeout", Time, null, (c, v) => c with { Timeout = v ?? default }, "the timeout of one check"),
        Key.Create("readiness.retries", SettingSyntax.Count(0), null, (c, v) => c with { Retries = v ?? 0 },
            "the consecutive failures after which a task gets no traffic"),
        Key.Create("readiness.start_period", Time, null, (c, v) => c with { StartPeriod = v ?? default },
            "the extra time that a deploy waits for a task to become ready"),
        Key.Create("readiness.start_interval", Time, null, (c, v) => c with { StartInterval = v ?? default },
            "the time between checks of a task that is not ready"),
    ])
    {
        Noun = "a readiness check", Path = "TaskTemplate.ContainerSpec.Orch.Readiness", Blank = new(), AreEqual = AreEqual,
        Own = spec => spec.TaskTemplate.ContainerSpec?.Orch?.Readiness,
        WithOwn = (spec, check) => With(spec, (spec.TaskTemplate.ContainerSpec?.Orch ?? new()) with { Readiness = check }),
    };

    /// <summary>A command for the shell, or a JSON list such as <c>["CMD","pg_isready"]</c> for an image without one.</summary>
    private static IReadOnlyList<string>? ParseTest(string text)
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

    private static bool AreEqual(HealthConfig? a, HealthConfig? b) => a is null || b is null
        ? ReferenceEquals(a, b)
        : a.Test.SequenceEqual(b.Test, StringComparer.Ordinal) && a with { Test = b.Test } == b;

    /// <summary>Makes the template's check follow the labels, unless the request itself sets another check.</summary>
    /// <param name="stored">The spec that an update replaces, whose settings the client may have dropped or sent back.</param>
    public static ServiceSpec CopyToTemplate(ServiceSpec spec, ServiceSpec? stored = null)
    {
        var labelled = Table.Parse(spec.Labels);
        if (spec.TaskTemplate.ContainerSpec is not { } container || (labelled ?? Table.Parse(stored?.Labels ?? Empty.Map)) is null)
            return spec;
        var before = stored?.TaskTemplate.ContainerSpec?.Orch;
        var own = container.Orch ?? before ?? new();
        return own.Readiness is null || AreEqual(own.Readiness, before?.Readiness) ? With(spec, own with { Readiness = labelled }) : spec;
    }

    private static ServiceSpec With(ServiceSpec spec, ContainerExtension extension) => spec with
    {
        TaskTemplate = spec.TaskTemplate with { ContainerSpec = (spec.TaskTemplate.ContainerSpec ?? new()) with { Orch = extension } },
    };
}
