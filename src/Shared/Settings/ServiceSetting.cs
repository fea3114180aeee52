using Orchestrator.Shared.Model;

namespace Orchestrator.Shared.Settings;

/// <summary>
/// A setting of services with its keys, of which the first is its mapping. The labels <c>orch.KEY</c> say the same, for clients that drop
/// the members that the Engine API lacks.
/// </summary>
public sealed class ServiceSetting<T> : SettingTable<T>
    where T : class
{
    private const string LabelPrefix = "orch.";
    private const string Labels = nameof(ServiceSpec.Labels);

    /// <summary>The labels of each key, of which the first that is set counts. They are read in every turn of the control loop.</summary>
    private readonly string[][] labelsOfKeys;

    internal ServiceSetting(SettingKey<T>[] keys)
        : base(keys)
    {
        (Name, Prefix, Path) = (keys[0].Name, LabelPrefix + keys[0].Name, $"Orch.{keys[0].Property}");
        labelsOfKeys = Array.ConvertAll<SettingKey<T>, string[]>(keys, key =>
            key.Set is null ? [] : ReferenceEquals(Find(Name), key) ? [Prefix, LabelPrefix + key.Name] : [LabelPrefix + key.Name]);
    }

    public string Name { get; }

    /// <summary>The beginning of its labels.</summary>
    public string Prefix { get; }

    /// <summary>Its member in a spec.</summary>
    public string Path { get; init; }

    /// <summary>The subject of messages.</summary>
    public required string Noun { get; init; }

    /// <summary>The value before any key is set.</summary>
    public required T Blank { get; init; }

    public required Func<ServiceSpec, T?> Own { get; init; }

    public required Func<ServiceSpec, T?, ServiceSpec> WithOwn { get; init; }

    public Func<T, T?, bool> AreEqual { get; init; } = Equals;

    /// <summary>The keys whose invalid label voids all labels. Any other counts as absent. Release 0.1.0 stored labels unchecked.</summary>
    internal string[] Strict { get; init; } = [];

    /// <summary>The service's own setting, or else that of its labels; null if it has none.</summary>
    public T? Effective(ServiceSpec spec) => Own(spec) ?? Parse(spec.Labels);

    /// <summary>Null without any label, or without a required one.</summary>
    public T? Parse(IReadOnlyDictionary<string, string> labels)
    {
        T? value = null;
        for (var i = 0; i < labelsOfKeys.Length && labels.Count > 0; i++)
        {
            var (key, text) = (Keys[i], (string?)null);
            foreach (var label in labelsOfKeys[i])
                text ??= labels.GetValueOrDefault(label);
            var next = text is null ? null : key.Set!(value ??= Blank, key.Name, text);
            if (next is null && (key.IsRequired || (text is not null && Strict.Contains(key.Leaf))))
                return null;
            value = next ?? value;
        }

        return value;
    }

    /// <summary>The place of a problem with the whole setting, or with one of its members.</summary>
    public string Locate(ServiceSpec spec, string? member = null) => Own(spec) is null ? Labels : $"{Path}.{member}".TrimEnd('.');

    /// <summary>The problems of the labels, and of the values one by one.</summary>
    internal IEnumerable<Problem> Check(ServiceSpec spec)
    {
        var labels = spec.Labels.Where(l => l.Key == Prefix || l.Key.StartsWith(Prefix + ".", StringComparison.Ordinal)).ToList();
        var known = Keys.Skip(1).Where(key => Find(key.Name) is not null).Select(Below);
        foreach (var (label, text) in labels)
        {
            if (Find(label[LabelPrefix.Length..]) is not { } key)
                yield return new(Labels, $"label '{label}' is unknown: use {Prefix}.{string.Join(", .", known)}") { Item = label };
            else if (key.Syntax.Check($"label '{label}'", text ?? "") is { } problem)
                yield return new(Labels, problem) { Item = label };
        }

        foreach (var spellings in labelsOfKeys.Where((_, i) => Keys[i].IsRequired && labels.Count > 0))
        {
            var texts = spellings.Select(spec.Labels.GetValueOrDefault).OfType<string>().Distinct(StringComparer.Ordinal).Count();
            if (texts == 0)
                yield return new(Labels, $"{Noun} needs the label '{spellings[0]}'");
            else if (texts > 1)
                yield return new(Labels, $"label '{spellings[1]}' differs from the label {spellings[0]}: set one of them") { Item = spellings[1] };
        }

        if (Own(spec) is not { } own)
            yield break;
        if (Parse(spec.Labels) is { } labelled && !AreEqual(labelled, own))
            yield return new(Locate(spec), $"the labels {Prefix}.* differ from the service's own setting: remove one of the two");
        foreach (var (name, text) in List(own))
        {
            var key = Find(name)!;
            if (key.Syntax.Check($"{Noun}'s {Below(key)}", text) is { } problem)
                yield return new(Locate(spec, MemberOf(key)), problem);
        }
    }

    /// <summary>The key's path in the setting's value.</summary>
    public string MemberOf(SettingKey key) =>
        key.Parent == Name ? key.Property : $"{MemberOf(Keys.First(other => other.Name == key.Parent))}.{key.Property}";

    private string Below(SettingKey key) => key.Name[(Name.Length + 1)..];
}
