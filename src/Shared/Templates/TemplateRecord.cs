using Orchestrator.Shared.Model.Formats;

namespace Orchestrator.Shared.Templates;

/// <summary>A value with a fixed set of fields, like a struct in Go.</summary>
public sealed class TemplateRecord(params (string Name, object Value)[] fields)
{
    internal IReadOnlyList<(string Name, object Value)> Fields => fields;

    /// <exception cref="TemplateException">There is no such field.</exception>
    internal object Member(string name, int column)
    {
        if (Array.Find(fields, f => f.Name == name).Value is { } value)
            return value;
        var names = fields.Select(f => f.Name).ToList();
        var hint = Spelling.Nearest(name, names) is { } near ? $", did you mean '{near}'?" : $"; the fields are {string.Join(", ", names)}";
        throw new TemplateException(column, $"there is no field '{name}'{hint}");
    }
}

/// <summary>A function that the user of a template adds, such as <c>secret</c>. It takes one string.</summary>
/// <param name="column">The position of the call, for a <see cref="TemplateException"/>.</param>
public delegate string TemplateLookup(string name, int column);
