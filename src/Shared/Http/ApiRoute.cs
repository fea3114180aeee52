namespace Orchestrator.Shared.Http;

/// <summary>A method and a path template, with the permission that they require and their handler.</summary>
internal sealed record ApiRoute(string Method, string[] Template, Permission Permission, ApiHandler Handler)
{
    private readonly int wildcard = Array.FindIndex(Template, part => part is ['{', .., '*', '}']); // no template has two

    /// <summary>Whether the client cancels a call by disconnecting.</summary>
    internal bool IsCancellable { get; init; } = Method is "GET" or "HEAD";

    /// <summary>Whether the path matches the template. Called for every route at every call, so it has to be fast.</summary>
    internal bool Matches(ReadOnlySpan<string> path)
    {
        var more = path.Length - Template.Length;
        if (wildcard < 0 ? more != 0 : more < 0)
            return false;
        for (var i = 0; i < Template.Length; i++)
        {
            if (Template[i][0] != '{' && Template[i] != path[wildcard >= 0 && i > wildcard ? i + more : i])
                return false;
        }

        return true;
    }

    /// <summary>The arguments of a matching path, by placeholder.</summary>
    internal Dictionary<string, string> Arguments(ReadOnlySpan<string> path)
    {
        var arguments = new Dictionary<string, string>(StringComparer.Ordinal);
        var more = path.Length - Template.Length;
        for (var i = 0; i < Template.Length; i++)
        {
            var part = Template[i];
            if (i == wildcard)
                arguments[part[1..^2]] = Decode(string.Join('/', path.Slice(i, more + 1)));
            else if (part[0] == '{')
                arguments[part[1..^1]] = Decode(path[wildcard >= 0 && i > wildcard ? i + more : i]);
        }

        return arguments;
    }

    /// <summary>The server decodes a path except for its slashes.</summary>
    private static string Decode(string segment) => segment.Replace("%2F", "/", StringComparison.OrdinalIgnoreCase);
}
