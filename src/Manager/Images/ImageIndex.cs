namespace Orchestrator.Manager.Images;

/// <summary>The images that each subject of one kind names, and the subjects that name each image.</summary>
internal sealed class ImageIndex<TSubject> where TSubject : notnull
{
    private readonly Dictionary<TSubject, HashSet<string>> images = [];
    private readonly Dictionary<string, HashSet<TSubject>> subjects = new(StringComparer.Ordinal);

    internal IEnumerable<string> Images => subjects.Keys;

    internal IReadOnlyCollection<TSubject> Naming(string image) => subjects.GetValueOrDefault(image) ?? [];

    internal IReadOnlyCollection<string> NamedBy(TSubject subject) => images.GetValueOrDefault(subject) ?? [];

    /// <summary>Replaces the subject's images, and returns those that it has gained or lost.</summary>
    internal HashSet<string> Set(TSubject subject, IEnumerable<string> names)
    {
        var changed = names.ToHashSet(StringComparer.Ordinal);
        changed.SymmetricExceptWith(NamedBy(subject));
        foreach (var image in changed)
            Toggle(subject, image);
        return changed;
    }

    internal void SetSubjects(string image, IEnumerable<TSubject> naming)
    {
        var changed = naming.ToHashSet();
        changed.SymmetricExceptWith(Naming(image));
        foreach (var subject in changed)
            Toggle(subject, image);
    }

    private void Toggle(TSubject subject, string image)
    {
        Toggle(images, subject, image);
        Toggle(subjects, image, subject);
    }

    private static void Toggle<TKey, TValue>(Dictionary<TKey, HashSet<TValue>> map, TKey key, TValue value) where TKey : notnull
    {
        if (!map.TryGetValue(key, out var values))
            map[key] = [value];
        else if (!values.Add(value) && values.Remove(value) && values.Count == 0)
            map.Remove(key);
    }
}
