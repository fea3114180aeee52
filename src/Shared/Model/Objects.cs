namespace Orchestrator.Shared.Model;

/// <summary>The version of a stored object: the log index of its last change. An update must name the current one.</summary>
public sealed record ObjectVersion(ulong Index);

/// <summary>A validation error in a user's input, and its location.</summary>
/// <param name="Where">A field path such as <c>TaskTemplate.ContainerSpec.Image</c>, or <c>file:line:column</c>.</param>
/// <param name="Message">One sentence that names the mistake and says what would be right.</param>
public sealed record Problem(string Where, string Message)
{
    /// <summary>
    /// If <see cref="Where"/> names only an object, its member that the problem is about, such as <c>TaskTemplate.Networks</c>.
    /// </summary>
    public string? Member { get; init; }

    /// <summary>If the member is a list or a map, its item or key that the problem is about.</summary>
    public string? Item { get; init; }

    /// <summary>Only for a question: the <see cref="Changes.ChangePlan.Stamp"/> of its stack, which goes back with the answer.</summary>
    public string? Stamp { get; init; }

    public override string ToString() => Where.Length == 0 ? Message : $"{Where}: {Message}";
}

/// <summary>The Engine API's error body.</summary>
public sealed record ErrorReply
{
    [System.Text.Json.Serialization.JsonPropertyName("message")]
    public required string Message { get; init; }
}

/// <summary>The Engine API's response when an exec or an image was made.</summary>
public sealed record IdReply
{
    public required string Id { get; init; }
}

/// <summary>The Engine API's response to a creation.</summary>
public sealed record CreatedReply
{
    [System.Text.Json.Serialization.JsonPropertyName("ID")]
    public required string Id { get; init; }
    public IReadOnlyList<string>? Warnings { get; init; }
}
