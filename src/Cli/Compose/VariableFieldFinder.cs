using System.Text;
using Orchestrator.Cli.Compose.Conversion;
using Orchestrator.Shared.Changes;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Changes;
using Orchestrator.Shared.Model.Json;

namespace Orchestrator.Cli.Compose;

/// <summary>
/// Finds the values of a stack that come from stored variables. It reads the files once more, with a marker for each variable, and so
/// follows a variable through env files, defaults and merges. A field counts only if the real stack has its text with the real values.
/// </summary>
internal static class VariableFieldFinder
{
    /// <param name="inputs">Those from which the file was read.</param>
    /// <param name="values">The stored variables that the files have asked for.</param>
    internal static List<VariableField> Find(ComposeFile file, ComposeInputs inputs, string stack, Dictionary<string, string> values)
    {
        var fields = FindValues(file, inputs, stack, values);
        var takers = file.Services.Where(service => service.OwnVariables is not null)
            .ToDictionary(service => StackConversion.NameOf(service, stack), StringComparer.Ordinal);
        if (takers.Count > 0)
        {
            fields.AddRange(StackConversion.Convert(file, stack, prune: false).Services.Where(spec => takers.ContainsKey(spec.Name))
                .Select(spec => VariableField.ForEnvFile(spec, takers[spec.Name].OwnVariables)));
        }

        return fields;
    }

    private static List<VariableField> FindValues(ComposeFile file, ComposeInputs inputs, string stack, Dictionary<string, string> values)
    {
        // Compose's own variables choose what is read.
        values = values.Where(pair => !pair.Key.StartsWith("COMPOSE_", StringComparison.Ordinal)).ToDictionary(StringComparer.Ordinal);
        if (values.Count == 0)
            return [];
        var real = StackConversion.Convert(file, stack, prune: false);
        var markers = new VariableMarkers(values, Encoding.UTF8.GetString(ModelJson.Write(real)));

        // A shell may export the stored value, which then still counts as stored.
        var marked = ComposeReader.Read(inputs with
        {
            SkipsChecks = true, Stored = name => markers.MarkerOf(name) ?? inputs.Stored(name),
            Environment = inputs.Environment.Where(pair => values.GetValueOrDefault(pair.Key) != pair.Value)
                .ToDictionary(StringComparer.Ordinal),
        }).File;
        if (marked is null)
            return [];
        var index = new FieldIndex(List(StackConversion.Convert(marked, stack, prune: false), markers, values));
        var payloads = real.Secrets.Concat<PayloadSpec>(real.Configs).Select(index.Find).OfType<FilledField>();
        return [.. real.Services.SelectMany(index.Find).Concat(payloads).Select(text => text.Field).Distinct()];
    }

    private static List<VariableField> List(StackSpec marked, VariableMarkers markers, Dictionary<string, string> values)
    {
        var fields = new List<VariableField>();
        foreach (var service in marked.Services)
            SpecValues.Change(service, (key, text) => Add(VariableField.OwnerOf(service), key, text));
        foreach (var payload in marked.Secrets.Concat<PayloadSpec>(marked.Configs))
            Add(VariableField.OwnerOf(payload), VariableField.DataKey, Encoding.UTF8.GetString(payload.Data ?? []));
        return fields;

        string Add(string owner, string key, string text)
        {
            // The name of a container's variable is a key in a stack file, where no variable can stand.
            var start = key == SpecValues.EnvKey ? text.Split('=', 2)[0].Length : 0;
            if (markers.Find(text) is { Spans: [var first, ..] } found && first.Start >= start)
                fields.Add(found.Refill(values.GetValueOrDefault).ToField(owner, key));
            return text;
        }
    }
}
