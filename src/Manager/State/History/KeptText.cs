namespace Orchestrator.Manager.State.History;

/// <summary>A stack file as its user has pasted it, with its comments. It may have passwords.</summary>
/// <param name="StackDigest">Of the stack that its deploy makes. The text is current for as long as the stack has this digest.</param>
public sealed record KeptText(string Content, string StackDigest)
{
    /// <summary>The deploy that has brought it. Apply sets it.</summary>
    public ulong? DeployId { get; init; }

    /// <summary>Without the content.</summary>
    public override string ToString() => "a pasted stack file";
}
