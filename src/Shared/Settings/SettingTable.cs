namespace Orchestrator.Shared.Settings;

/// <summary>The keys that make a <typeparamref name="T"/>. Stack files, labels and flags all become pairs of a key and a text.</summary>
public class SettingTable<T>
    where T : class
{
    private readonly Dictionary<string, SettingKey<T>> byName;

    internal SettingTable(SettingKey<T>[] keys)
    {
        Keys = keys;
        byName = keys.Where(key => key is { Set: not null, Syntax.Shape: not (SettingShape.Mapping or SettingShape.Pairs) })
            .ToDictionary(key => key.Name, StringComparer.Ordinal);
        foreach (var main in keys.Where(key => key.IsRequired && HasShortForm(key.Parent)))
            byName.Add(main.Parent, main);
    }

    /// <summary>In the order in which they are written. A mapping stands before its keys.</summary>
    public IReadOnlyList<SettingKey<T>> Keys { get; }

    public bool HasShortForm(string mapping) => Keys.Any(key => key.Name == mapping && key.Syntax.Shape == SettingShape.TextOrMapping);

    /// <summary>The row that takes a text under this name; null if none does.</summary>
    public SettingKey<T>? Find(string name) => byName.GetValueOrDefault(name)
        ?? Keys.FirstOrDefault(key => key.IsOpen && name.StartsWith(key.Name + ".", StringComparison.Ordinal));

    /// <summary>Null if the key is unknown, or the text has no value. A value out of range is set: the validation reports it.</summary>
    public T? Set(T value, string name, string text) => Find(name)?.Set!(value, name, text);

    /// <summary>The keys that are set, in the form that <see cref="Set"/> reads. The key of a list occurs once for each item.</summary>
    public IReadOnlyList<KeyValuePair<string, string>> List(T value) => [.. Keys.SelectMany(key => key.List?.Invoke(value) ?? [])];
}
