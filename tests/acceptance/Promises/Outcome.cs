using System.Text.Json.Nodes;

namespace Orchestrator.Tests.Acceptance.Promises;

/// <summary>The facts about one deployed file, by subject and key. A subject is a service, a network, or the deploy itself.</summary>
internal sealed class Outcome
{
    private const int MaxValueLength = 48;

    /// <summary>The members that name the items of lists, so that a further item changes the key of no other.</summary>
    private static readonly string[] ItemNames = ["Target", "SecretName", "ConfigName", "Service"];

    private readonly Dictionary<(string Subject, string Key), string> facts = [];

    /// <summary>The client's error; null if the file was deployed.</summary>
    internal string? Refusal => facts.GetValueOrDefault(("deploy", "refused"));

    internal static Outcome Refused(string error)
    {
        var outcome = new Outcome();
        outcome.facts[("deploy", "refused")] = error.Trim().Split('\n')[^1];
        return outcome;
    }

    internal static Outcome Parse(IEnumerable<string> lines)
    {
        var outcome = new Outcome();
        foreach (var fields in lines.Select(line => line.Split('\t')))
        {
            foreach (var fact in fields.Skip(1).Select(text => text.Split('=', 2)))
                outcome.facts[(fields[0], fact[0])] = fact[1];
        }

        return outcome;
    }

    /// <summary>One line for each subject.</summary>
    internal IEnumerable<string> ToLines() => facts.GroupBy(fact => fact.Key.Subject, fact => $"{fact.Key.Key}={fact.Value}")
        .Select(subject => $"{subject.Key}\t{string.Join('\t', subject.Order(StringComparer.Ordinal))}").Order(StringComparer.Ordinal);

    /// <summary>Adds each value below the node, by its path. A long value is replaced by its digest.</summary>
    internal void Add(string subject, string path, JsonNode? node)
    {
        switch (node)
        {
            case JsonObject { Count: > 0 } members:
                foreach (var (name, value) in members)
                    Add(subject, name is "TaskTemplate" or "ContainerSpec" ? path : $"{path}.{name}".TrimStart('.'), value);
                break;
            case JsonArray items when items.All(item => item is JsonObject):
                foreach (var (index, item) in items.Index())
                    AddItem(subject, path, index, item!.AsObject());
                break;
            case JsonArray items:
                AddText(subject, path, string.Join('|', items));
                break;
            case JsonObject when path.StartsWith("Mode.", StringComparison.Ordinal):
                AddText(subject, path, "true");
                break;
            case JsonValue value:
                AddText(subject, path, value.ToString());
                break;
        }
    }

    /// <summary>Each as <c>SUBJECT KEY: THEN -> NOW</c>.</summary>
    internal IEnumerable<string> ListDifferences(Outcome today) => today.Refusal is { } refusal
        ? [$"is refused: {refusal}"]
        : from key in facts.Keys.Union(today.facts.Keys)
          let then = facts.GetValueOrDefault(key, "unset")
          let now = today.facts.GetValueOrDefault(key, "unset")
          where then != now
          select $"{key.Subject} {key.Key}: {then} -> {now}";

    private void AddItem(string subject, string path, int index, JsonObject item)
    {
        var name = Array.Find(ItemNames, item.ContainsKey);
        var key = name is null ? $"{index}" : $"{item[name]}";
        if (name is not null && item.Count > 1)
            item.Remove(name);
        Add(subject, $"{path}[{key}]", item);
    }

    private void AddText(string subject, string key, string text)
    {
        // In the model, absent and empty mean the same.
        if (text is not ("" or "0" or "false"))
            facts[(subject, key)] = text.Length > MaxValueLength || text.Any(char.IsControl) ? $"#{ReleasedFile.Hash(text)}" : text;
    }
}
