namespace Orchestrator.Shared.Model.Changes;

/// <summary>Finds the values of stored variables in texts for which no field is recorded.</summary>
public static class StoredValueText
{
    /// <summary>A shorter value, such as <c>1</c> or <c>true</c>, occurs in other texts by chance.</summary>
    private const int MinPartLength = 6;

    public static bool Holds(string? text, string value) => value.Length >= MinPartLength
        ? text?.Contains(value, StringComparison.Ordinal) == true
        : value.Length > 0 && text == value;

    /// <summary>Writes <c>${NAME}</c> for each value. A short value counts only in the quotes in which messages repeat it.</summary>
    public static string Hide(string text, IEnumerable<KeyValuePair<string, string>> values) =>
        values.Where(pair => pair.Value.Length > 0).OrderByDescending(pair => pair.Value.Length).Aggregate(text, (rest, pair) =>
            pair.Value.Length >= MinPartLength
                ? rest.Replace(pair.Value, Reference(pair.Key), StringComparison.Ordinal)
                : rest.Replace($"'{pair.Value}'", $"'{Reference(pair.Key)}'", StringComparison.Ordinal));

    public static string Reference(string name) => $"${{{name}}}";
}
