using System.Text.Json;
using Orchestrator.Manager.State.Apply;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Json;
using Orchestrator.Shared.Model.Problems;
using Orchestrator.Shared.Model.Routes;

namespace Orchestrator.Manager.Api;

/// <summary>Lists the settings in which two specs differ. It compares their JSON, so a new member of the spec needs no code here.</summary>
internal static class ChangedSettings
{
    private const int MaxValueLength = 300;

    /// <summary>The steps of a path that say nothing to a reader.</summary>
    private static readonly string[] OmittedSteps = ["TaskTemplate", "ContainerSpec", "Mode", "Replicated", "EndpointSpec", "Orch"];

    /// <summary>The members whose numbers are nanoseconds.</summary>
    private static readonly string[] Durations =
    [
        "Delay", "Monitor", "Window", "Interval", "Timeout", "StartPeriod", "StartInterval", "StopGracePeriod", "Deadline", "Cooldown",
        "Warmup",
    ];

    internal static IReadOnlyList<ChangedSetting> Between(ServiceSpec before, ServiceSpec after)
    {
        var (old, now) = (Flatten(before), Flatten(after));
        return
        [
            .. from name in now.Keys.Union(old.Keys)
               let a = old.GetValueOrDefault(name)
               let b = now.GetValueOrDefault(name)
               where a != b
               orderby name != "Image"
               select new ChangedSetting(name, a is null ? StackAction.Created : b is null ? StackAction.Removed : StackAction.Updated)
               {
                   Before = Shown(a), After = Shown(b),
               },
        ];
    }

    private static string? Shown(Value? value) => value is not { IsShown: true, Text: var text } ? null
        : text.Length <= MaxValueLength ? text
        : text[..(char.IsLowSurrogate(text[MaxValueLength]) ? MaxValueLength - 1 : MaxValueLength)] + "…";

    private static OrderedDictionary<string, Value> Flatten(ServiceSpec stored)
    {
        var spec = SpecEquivalence.Plain(stored);
        var container = spec.TaskTemplate.ContainerSpec ?? new();
        var rest = spec with
        {
            Labels = spec.Labels.Where(label => label.Key is not (StackSpec.ImageLabel or StackSpec.BuildLabel)) // they repeat Image
                .ToDictionary(StringComparer.Ordinal),
            Orch = spec.Orch is { } own ? own with { Routes = [] } : null,
            TaskTemplate = spec.TaskTemplate with
            {
                ContainerSpec = container with
                {
                    Image = stored.TaskTemplate.WithPinnedImage().ContainerSpec?.Image ?? "", Env = [], Secrets = [], Configs = [],
                    Labels = new Dictionary<string, string>(),
                },
            },
        };
        var values = new OrderedDictionary<string, Value>(StringComparer.Ordinal);
        using var json = JsonDocument.Parse(ModelJson.Write(rest));
        Add(values, "", json.RootElement);
        foreach (var routes in (spec.Orch?.Routes ?? []).GroupBy(SettingName, StringComparer.Ordinal))
        {
            values[routes.Key] = new(string.Join(
                "; ", routes.Select(route => string.Join(',', RouteText.Options(route).Select(option => $"{option.Key}={option.Value}")))));
        }

        foreach (var (key, value) in container.Labels)
            values[$"ContainerLabels.{key}"] = new(value ?? "");

        // People keep passwords in variables, and a history shows them long after they were changed.
        foreach (var variable in container.Env)
            values[$"Env.{variable.Split('=', 2)[0]}"] = new(variable, IsShown: false);
        foreach (var uses in container.Secrets.GroupBy(r => r.SecretName, StringComparer.Ordinal))
            values[$"Secrets.{uses.Key}"] = new(string.Concat(uses.Select(use => ModelJson.Digest(use))), IsShown: false);
        foreach (var uses in container.Configs.GroupBy(r => r.ConfigName, StringComparer.Ordinal))
            values[$"Configs.{uses.Key}"] = new(string.Concat(uses.Select(use => ModelJson.Digest(use))), IsShown: false);
        return values;
    }

    /// <summary>Viewers read the names of settings, so routes that differ only in a header's value share a name.</summary>
    private static string SettingName(HttpRoute route) =>
        $"Routes.{RouteClaim.From(route with { Conditions = Confidential.Redact(route.Conditions) })}"
        + (route.Match == PathMatch.Exact ? " (exact)" : "");

    private static void Add(OrderedDictionary<string, Value> values, string path, JsonElement parent)
    {
        foreach (var member in parent.EnumerateObject())
        {
            var (name, value) = (path + member.Name, member.Value);
            if (value.ValueKind == JsonValueKind.Object)
                Add(values, OmittedSteps.Contains(member.Name) ? path : name + ".", value);
            else if (value.ValueKind == JsonValueKind.Number && Durations.Contains(member.Name) && value.TryGetInt64(out var nanoseconds))
                values[name] = new(FormattableString.Invariant($"{nanoseconds / 1e9}s"));
            else
                values[name] = new(value.ValueKind == JsonValueKind.String ? value.GetString()! : value.GetRawText());
        }
    }

    private sealed record Value(string Text, bool IsShown = true);
}
