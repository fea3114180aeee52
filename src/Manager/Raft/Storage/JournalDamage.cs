namespace Orchestrator.Manager.Raft.Storage;

/// <summary>The errors for a journal that cannot be trusted: what is wrong, and what the operator can do.</summary>
internal sealed record JournalDamage(string Name, string Directory)
{
    internal JournalException Damaged(string what, Exception? cause = null) =>
        new($"the journal {Name} is damaged: {what}. {Remedy}", cause) { IsDamage = true };

    internal JournalException Lost(ulong stored, ulong acknowledged) => new(
        $"the journal {Name} has lost acknowledged writes: it has {stored} transactions, but {acknowledged} were acknowledged "
        + $"(according to {HighWaterMark.FileName}). It was damaged, or replaced by an older copy. {Remedy}. "
        + $"To accept the loss and start with what is left, remove {Path.Combine(Directory, HighWaterMark.FileName)}")
    {
        IsDamage = true,
    };

    private string Remedy =>
        $"If the swarm has other managers, remove the directory {Directory} and start this one again: it joins them with an empty journal. If they have lost their majority, "
        + $"run \"orch swarm init --force-new-cluster\" on one with an intact journal. If this is the only manager, remove the directory and {Path.Combine(Path.GetDirectoryName(Directory) ?? "", "swarm")}, start this one again, and run \"orch swarm restore\" with the newest backup";
}
