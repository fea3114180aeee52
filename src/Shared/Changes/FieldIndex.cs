using System.Text;
using System.Text.Unicode;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Changes;

namespace Orchestrator.Shared.Changes;

/// <summary>A recorded field, with the text that a spec has there.</summary>
public sealed record FilledField(VariableField Field, FilledText Filled);

/// <summary>Finds recorded fields in specs, and gives them other values.</summary>
public sealed class FieldIndex(IEnumerable<VariableField> fields)
{
    private readonly ILookup<string, VariableField> byKey = fields.ToLookup(field => $"{field.Owner} {field.Key}", StringComparer.Ordinal);

    public List<FilledField> Find(ServiceSpec spec)
    {
        var found = new List<FilledField>();
        Change(spec, filled =>
        {
            found.Add(filled);
            return filled.Filled.Text;
        });
        if (FindEnvFile(spec) is { } environment)
            found.Add(environment);
        return found;
    }

    /// <summary>Null unless this version of the service takes all stored variables.</summary>
    public FilledField? FindEnvFile(ServiceSpec spec) =>
        Find(VariableField.OwnerOf(spec), VariableField.EnvFileKey, VariableField.EnvironmentOf(spec));

    /// <summary>Null if no stored variable has filled the data.</summary>
    public FilledField? Find(PayloadSpec spec) => spec.Data is { } data && Utf8.IsValid(data)
        ? Find(VariableField.OwnerOf(spec), VariableField.DataKey, Encoding.UTF8.GetString(data))
        : null;

    /// <param name="change">Gives a field's new text.</param>
    /// <returns>The same instance if nothing changes.</returns>
    public ServiceSpec Change(ServiceSpec spec, Func<FilledField, string> change) => byKey.Count == 0
        ? spec
        : SpecValues.Change(spec, (key, text) => Find(VariableField.OwnerOf(spec), key, text) is { } filled ? change(filled) : text);

    private FilledField? Find(string owner, string key, string text)
    {
        if (!byKey.Contains($"{owner} {key}"))
            return null;
        var digest = StackInputs.DigestOf(text);
        var field = byKey[$"{owner} {key}"].FirstOrDefault(known => known.Digest == digest);
        return field is not null && FilledText.Create(text, field.Spans) is { } filled ? new(field, filled) : null;
    }
}
