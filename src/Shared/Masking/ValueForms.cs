using System.Text;
using System.Text.Encodings.Web;

namespace Orchestrator.Shared.Masking;

/// <summary>The spellings of a value that orch's own messages and a shell's trace have.</summary>
public static class ValueForms
{
    /// <summary>The value inside a JSON string, as orch writes it.</summary>
    public static string InJson(string value) => JavaScriptEncoder.UnsafeRelaxedJsonEscaping.Encode(value);

    /// <summary>A value of several lines is also printed line by line.</summary>
    internal static IEnumerable<string> List(string value) =>
        value.Split('\n', StringSplitOptions.TrimEntries).Prepend(value).Distinct(StringComparer.Ordinal).SelectMany(ListOfPart);

    private static string[] ListOfPart(string value) =>
    [
        value,
        string.Join(' ', value.Split((char[]?)null, StringSplitOptions.RemoveEmptyEntries)), // in a task's error
        InJson(value),
        JavaScriptEncoder.Default.Encode(value),
        Uri.EscapeDataString(value),
        Uri.EscapeDataString(InJson(value)), // a build's arguments in a query
        value.Replace("'", @"'\''", StringComparison.Ordinal),
        value.Replace("'", "'\"'\"'", StringComparison.Ordinal),
        Encoding.Latin1.GetString(Encoding.UTF8.GetBytes(value)), // a log is searched byte by byte, because it need not be UTF-8
    ];
}
