using System.Text;

namespace Orchestrator.Shared.Model.Formats;

/// <summary>A field of <c>key=value,key=value</c>, which the docker client and BuildKit read as one CSV record.</summary>
/// <param name="Text">Without its quotes.</param>
public sealed record CsvField(string Text)
{
    public string Key => Text.Split('=', 2)[0];

    /// <summary>Null: the field is a key alone.</summary>
    public string? Value => Text.Split('=', 2) is [_, var value] ? value : null;

    /// <summary>The field lacks its closing quote, and so has the rest of the record.</summary>
    public bool IsUnclosed { get; init; }

    /// <summary>A field that begins with a double quote may contain commas, and two quotes for one. Empty fields are left out.</summary>
    public static List<CsvField> Split(string record)
    {
        var (fields, text, isQuoted) = (new List<CsvField>(), new StringBuilder(), false);
        for (var at = 0; at <= record.Length; at++)
        {
            if (at == record.Length || (record[at] == ',' && !isQuoted))
            {
                if (text.Length > 0 || isQuoted)
                    fields.Add(new(text.ToString()) { IsUnclosed = isQuoted });
                text.Clear();
            }
            else if (isQuoted && record.AsSpan(at) is ['"', '"', ..])
            {
                text.Append(record[at++]);
            }
            else if (record[at] == '"' && (isQuoted || text.Length == 0))
            {
                isQuoted = !isQuoted;
            }
            else
            {
                text.Append(record[at]);
            }
        }

        return fields;
    }
}
