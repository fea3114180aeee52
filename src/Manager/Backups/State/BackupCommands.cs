using Orchestrator.Manager.State.Commands;
using Orchestrator.Manager.Volumes.State;
using Orchestrator.Shared.Model;

namespace Orchestrator.Manager.Backups.State;

/// <summary>Gives one backup the right to create repositories.</summary>
/// <param name="Creator">Null: the right is free again.</param>
internal sealed record SetRepositoryCreator(RepositoryCreator? Creator) : LeaderCommand;

/// <summary>Takes back the restore of a volume and of the others in its group, unless its data is in place.</summary>
internal sealed record CancelRestore(string Name) : VolumeCommand(Name);

/// <summary>Lets a restored cluster act on the world.</summary>
internal sealed record ResumeSwarm : Command;
