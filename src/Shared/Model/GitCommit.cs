namespace Orchestrator.Shared.Model;

/// <summary>The commit of the checkout from which a stack was deployed.</summary>
/// <param name="Id">The full hash, of SHA-1 or SHA-256.</param>
/// <param name="IsDirty">The checkout had uncommitted changes.</param>
public sealed record GitCommit(string Id, bool IsDirty = false)
{
    /// <summary>Names the commit to <c>stack deploy</c> where the files are not in a checkout.</summary>
    public const string Variable = "ORCH_GIT_COMMIT";

    public const string Syntax = "a commit's full hash: 40 or 64 lowercase hexadecimal digits";

    private const int MaxSubjectLength = 200;

    /// <summary>The first line of its message; null if the client had no checkout.</summary>
    public string? Subject { get; init; }

    public static bool IsValidId(string? id) => id is { Length: 40 or 64 } && id.All(char.IsAsciiHexDigitLower);

    /// <summary>A long subject is cut.</summary>
    public GitCommit WithSubject(string? subject)
    {
        if (subject is not { Length: > MaxSubjectLength })
            return this with { Subject = subject is "" ? null : subject };
        var length = char.IsLowSurrogate(subject[MaxSubjectLength]) ? MaxSubjectLength - 1 : MaxSubjectLength;
        return this with { Subject = subject[..length] };
    }

    /// <summary>The hash cut to this length, with the suffix of <c>git describe --dirty</c>.</summary>
    public string Format(int length) => Id[..Math.Min(length, Id.Length)] + (IsDirty ? "-dirty" : "");
}
