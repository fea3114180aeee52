namespace Orchestrator.Manager.State.Commands;

/// <summary>A part of the JSON of a command that is too large for one log entry.</summary>
/// <param name="CommandId">The same for all parts of one proposal.</param>
/// <param name="Number">From 0.</param>
internal sealed record CommandPart(string CommandId, int Number, byte[] Data)
{
    public byte[] Data { get; init => field = value ?? []; } = Data ?? [];
}

/// <summary>
/// Stores the next part. The first part of a command replaces all stored ones, so the state holds those of one command only.
/// </summary>
internal sealed record AddPart(CommandPart Part) : LeaderCommand;

/// <summary>Applies the command that the stored parts make, as if it were this entry, and removes them.</summary>
internal sealed record ApplyParts(string CommandId, int Count) : LeaderCommand;

/// <summary>Removes the parts of a command that was not completed.</summary>
internal sealed record DiscardParts : LeaderCommand;
