namespace Orchestrator.Shared.Settings;

/// <summary>One key below <c>x-orch</c>: all that stack files, labels, flags and the validation know of it.</summary>
/// <param name="Name">A dot joins nested keys, as in <c>canary.max_errors</c>. The label and the flag are made from it.</param>
public abstract record SettingKey(string Name, SettingSyntax Syntax)
{
    /// <summary>The name of the mapping that has the key; empty at the top.</summary>
    public string Parent { get; } = Name[..Math.Max(0, Name.LastIndexOf('.'))];

    /// <summary>The key in its mapping.</summary>
    public string Leaf { get; } = Name[(Name.LastIndexOf('.') + 1)..];

    /// <summary>The model's property, as the place of problems. By default the leaf in Pascal case.</summary>
    public string Property
    {
        get => field ?? string.Concat(Leaf.Split('_').Select(word => char.ToUpperInvariant(word[0]) + word[1..]));
        init;
    }

    /// <summary>Its flag, without the dashes in front.</summary>
    public string Flag { get => field ?? Name.Replace('.', '-').Replace('_', '-'); init; }

    /// <summary>The help of its flag; null if it has no flag.</summary>
    public string? Help { get; init; }

    /// <summary>It is shown, and cannot be set.</summary>
    public bool IsReadOnly { get; init; }

    /// <summary>Its mapping needs it. The short form of that mapping is the value of this key.</summary>
    public bool IsRequired { get; init; }

    /// <summary>The value <c>none</c> of its flag removes it.</summary>
    public bool IsRemovable { get; init; }

    /// <summary>A stack file names the secret by its key, and the cluster by its full name.</summary>
    public bool NamesSecret { get; init; }

    /// <summary>The same for a config.</summary>
    public bool NamesConfig { get; init; }

    /// <summary>It also takes the keys below it that have no row.</summary>
    public bool IsOpen { get; init; }

    /// <summary>The advice for a key without a value, which is then an error. By default an unset variable leaves its key out.</summary>
    public string? IfEmpty { get; init; }
}

/// <summary>A key with its place in a <typeparamref name="T"/>.</summary>
public sealed record SettingKey<T>(string Name, SettingSyntax Syntax) : SettingKey(Name, Syntax)
    where T : class
{
    /// <summary>Takes the key as it was written, and its text. Null if the text has no value.</summary>
    internal Func<T, string, string, T?>? Set { get; init; }

    /// <summary>The keys and texts that <see cref="Set"/> reads.</summary>
    internal Func<T, IEnumerable<KeyValuePair<string, string>>>? List { get; init; }

    public Func<T, T>? Remove { get; private init; }

    /// <summary>The row of a key with one value.</summary>
    /// <param name="get">Null for a key that is stored as its text.</param>
    internal static SettingKey<T> Create<TValue>(
        string name, SettingSyntax<TValue> syntax, Func<T, TValue>? get, Func<T, TValue, T?> set, string? help = null) =>
        new(name, syntax)
        {
            Help = help,
            Set = (owner, _, text) => syntax.Parse(text) is { } value ? set(owner, value) : null,
            List = get is null ? null : owner => get(owner) is { } value && syntax.Format(value) is { } text ? [new(name, text)] : [],
            Remove = owner => set(owner, default!)!,
        };

    internal static SettingKey<T> Mapping(string name) => new(name, new(SettingShape.Mapping, "a mapping"));

    internal static SettingKey<T> TextOrMapping(string name) => new(name, new(SettingShape.TextOrMapping, "a string or a mapping"));
}
