using Orchestrator.Manager.Deploys.State;
using Orchestrator.Manager.State;
using Orchestrator.Shared.Changes;
using Orchestrator.Shared.Masking;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Changes;
using Orchestrator.Shared.Model.Formats;

namespace Orchestrator.Manager.Deploys.Changes;

/// <summary>
/// Takes the values of variables, present and former, out of the settings of one service in a plan or a history. A CI system masks
/// only the values that it knows.
/// </summary>
internal static class HiddenValuePlan
{
    /// <param name="specs">The versions that the settings compare.</param>
    /// <param name="stated">The inputs of a request, which the state does not have yet.</param>
    /// <param name="compare">Lists the differences between two specs.</param>
    internal static IReadOnlyList<ChangedSetting> Hide(
        IReadOnlyList<ChangedSetting> settings, ServiceSpec[] specs, ClusterState state, StackInputs? stated,
        Func<ServiceSpec, ServiceSpec, IReadOnlyList<ChangedSetting>> compare)
    {
        var stack = StackNames.FromLabels(specs[^1].Labels) ?? "";
        StackInputs[] inputs = [stated ?? new(), state.StackHistories.GetValueOrDefault(stack)?.Inputs ?? new()];
        var index = new FieldIndex(inputs.SelectMany(one => one.Fields.Concat(one.LocalFields ?? [])));
        var filled = specs.SelectMany(index.Find).ToList();
        List<KeyValuePair<string, string>> values =
            [.. EnvironmentList.ByName(state.StackEnvs.GetValueOrDefault(stack)?.Env ?? []), .. ListValues(filled)];
        if (values.Count == 0)
            return settings;

        // A setting holds a variable exactly if it changes with that variable.
        var keys = specs.Where(_ => filled.Count > 0).SelectMany(spec => compare(spec, index.Change(spec, Alter)))
            .Select(setting => setting.Key).ToHashSet(StringComparer.Ordinal);
        if (filled.Exists(text => text.Field.Key == SpecValues.ImageKey))
            keys.Add(ChangedSetting.ImageKey);
        var inKeys = ListValues(filled.Where(text => SpecValues.NamesItem(text.Field.Key))).OrderByDescending(pair => pair.Value.Length)
            .ToList();
        var mask = new ValueMask(values);
        return
        [
            .. from setting in settings
               let holdsValue = keys.Contains(setting.Key) || MayHold(setting, values, mask)
               select HideInKey(holdsValue ? setting with { Before = null, After = null } : setting, inKeys, mask),
        ];
    }

    private static IEnumerable<KeyValuePair<string, string>> ListValues(IEnumerable<FilledField> filled) =>
        filled.SelectMany(text => text.Filled.ListValues());

    /// <summary>Another text, which is a port or a count if the text is one.</summary>
    private static string Alter(FilledField text) =>
        text.Filled.Refill(_ => "7").Text is var altered && altered != text.Filled.Text ? altered : text.Filled.Refill(_ => "8").Text;

    /// <summary>For other clients' deploys, and for settings without a field. Those that viewers see hold no password.</summary>
    private static bool MayHold(ChangedSetting setting, List<KeyValuePair<string, string>> values, ValueMask mask)
    {
        var isVariable = values.Exists(pair => setting.Key == $"environment.{pair.Key}");
        return !Confidential.IsShown(setting) && (isVariable || Holds(setting.Before) || Holds(setting.After));

        bool Holds(string? text) => text is [_, ..] && (mask.Hide(text) != text || values.Exists(pair => pair.Value == text));
    }

    private static ChangedSetting HideInKey(ChangedSetting setting, List<KeyValuePair<string, string>> inKeys, ValueMask mask)
    {
        var key = setting.Key!.Split('[', 2) switch
        {
            [("ports" or "x-orch.routes") and var list, var item] => $"{list}[" + inKeys.Where(pair => pair.Value.Length > 0).Aggregate(
                item, (rest, pair) => rest.Replace(pair.Value, ValueMask.Reference(pair.Key), StringComparison.Ordinal)),
            _ when setting.Key.Split('.') is ["labels", ..] or ["deploy", "labels", ..] => mask.Hide(setting.Key),
            _ => setting.Key,
        };
        return key == setting.Key
            ? setting
            : ChangedSetting.Create(key, setting.Action) with { Before = setting.Before, After = setting.After };
    }
}
