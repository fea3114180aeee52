using System.Text.Json;
using Orchestrator.Manager.State.Apply;
using Orchestrator.Shared.Hosting;

namespace Orchestrator.Manager.State.Commands;

/// <summary>
/// The log holds an entry that only a newer release can apply. If this manager skipped it, its state would differ from the others'.
/// </summary>
internal sealed class NewerEntryException(ulong index)
    : Exception(
        $"log entry {index} was written by a newer release of orch, and this one cannot apply it: install the newer release on this node");

/// <summary>An unreleased entry: it has the rules of a version between 0.1.0 and 0.10.0. Others could change its outcome.</summary>
internal sealed class UnreleasedEntryException(ulong index, int rules)
    : Exception(
        $"log entry {index} has rules {rules} of an unreleased version of orch (0.2 to 0.9), which this release cannot apply: make a backup with orch 0.10.0 and restore it with this release");

/// <summary>
/// Reads committed entries. An entry that this release should be able to read but cannot has no effect, here and on every other manager.
/// </summary>
internal static class EntryParser
{
    /// <exception cref="NewerEntryException">A newer release wrote it.</exception>
    /// <exception cref="UnreleasedEntryException">It has the rules of a version that was never released.</exception>
    internal static (Command? Command, Exception? Unreadable) Read(ulong index, ReadOnlyMemory<byte> entry)
    {
        if (EntryCodec.IsNewer(entry.Span))
            throw new NewerEntryException(index);
        Command command;
        try
        {
            command = EntryCodec.ReadCommand(entry.Span);
        }
        catch (Exception unreadable) when (!LoopWork.EndsProcess(unreadable))
        {
            return RulesOf(entry) <= ApplyRules.Newest ? (null, unreadable) : throw new NewerEntryException(index);
        }

        if (ApplyRules.IsUnreleased(command.Rules))
            throw new UnreleasedEntryException(index, command.Rules);
        return command.Rules <= ApplyRules.Newest ? (command, null) : throw new NewerEntryException(index);
    }

    /// <summary>Reads the number of the rules alone, because the command may be of an unknown kind.</summary>
    private static int RulesOf(ReadOnlyMemory<byte> entry)
    {
        try
        {
            using var text = JsonDocument.Parse(EntryCodec.CommandText(entry));
            return text.RootElement.ValueKind == JsonValueKind.Object
                && text.RootElement.TryGetProperty(EntryCodec.RulesMember, out var rules) && rules.TryGetInt32(out var number)
                ? number
                : 0;
        }
        catch (JsonException)
        {
            return 0; // no release writes such a text, so no release can read it
        }
    }
}
