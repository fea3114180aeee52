using Orchestrator.Shared.Compose;

namespace Orchestrator.Cli.Compose.Parsing;

/// <summary>Parses external objects: networks, volumes, secrets and configs that the stack uses but does not create.</summary>
internal static class ExternalParser
{
    /// <summary><c>external: true</c> and <c>name</c>, or the older <c>external: {name: N}</c>.</summary>
    internal static (bool External, string? Name) Read(MapReader body)
    {
        var name = body.TextOrNumber("name");
        if (body.Take("external") is not MappingNode)
            return (body.Flag("external") ?? false, name);
        var older = body.Map("external")!;
        var olderName = older.TextOrNumber("name");
        older.Close();
        if (name is not null && olderName is not null && name != olderName)
            body.Problems.Add(older.At, $"{body.Subject} has two names, '{name}' and '{olderName}': write external: true and one name");
        return (true, name ?? olderName);
    }

    /// <summary>
    /// Warns about keys that describe the object: they have no effect, because the stack does not create it. Docker ignores them too.
    /// </summary>
    internal static void WarnOfIgnoredKeys(MapReader body, params ReadOnlySpan<string> keys)
    {
        var given = new List<string>();
        foreach (var key in keys)
        {
            if (body.Take(key) is not null)
                given.Add(key);
        }

        body.Close();
        if (given.Count > 0)
            body.Problems.Warn($"{body.At}: {body.Subject} is external, so the stack does not create it and these keys have no effect: {string.Join(", ", given)}");
    }
}
