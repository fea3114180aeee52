using System.Collections.Immutable;
using System.Security.Cryptography;
using Orchestrator.Manager.Raft.Core;
using Orchestrator.Manager.Raft.Storage.Keys;

namespace Orchestrator.Manager.Raft.Storage;

/// <summary>Decrypts a store's rows and compares them with the head. Returns the exact contents or throws.</summary>
/// <param name="KeyUse">By key number, the last entry that needs the key.</param>
internal sealed record LoadedJournal(
    JournalContents Contents, JournalHead Head, StoredSnapshot? Snapshot, ImmutableSortedDictionary<uint, ulong> KeyUse)
{
    /// <param name="acknowledged">The number of transactions that were acknowledged; zero if it is not known.</param>
    internal static LoadedJournal FromRows(StoredRows rows, JournalCipher seal, ulong acknowledged, JournalDamage damage)
    {
        if (rows.Head is null && (rows.Entries.Count > 0 || rows.Snapshot is not null))
            throw damage.Damaged("it has entries, but its head is missing");
        var head = rows.Head is null ? JournalHead.New : HeadOf(rows.Head, seal, damage);
        if (head.Writes < acknowledged)
            throw damage.Lost(head.Writes, acknowledged);
        var snapshot = rows.Snapshot is { } row ? StoredSnapshot.FromRow(row, seal, damage) : null;
        var entries = new List<Entry>(rows.Entries.Count);
        var use = ImmutableSortedDictionary.CreateBuilder<uint, ulong>();
        foreach (var entry in rows.Entries)
        {
            entries.Add(EntryOf(entry, seal, damage));
            if (JournalManifest.IsSealed(entry.Manifest))
                use[JournalCipher.KeyNumber(entry.Payload)] = entry.Index;
        }

        var contents = new JournalContents(head.HardState, snapshot?.Meta ?? SnapshotMeta.None, entries);
        if (JournalCheck.Problem(contents) is { } problem)
            throw damage.Damaged(problem);
        if (rows.Head?.Payload is null)
            head = FromBefore(head, contents);
        else if (Difference(head, contents) is { } difference)
            throw damage.Damaged(difference);
        if (snapshot?.MissingChunk(rows.Series) is { } missing)
            throw damage.Damaged($"piece {missing} of snapshot {snapshot.Meta.Index} is missing");
        return new(contents, head, snapshot, use.ToImmutable());
    }

    private static JournalHead HeadOf(HeadRow row, JournalCipher seal, JournalDamage damage)
    {
        if (row.Payload is null)
            return row.Head.Writes == 0 ? row.Head : throw damage.Damaged("the encrypted part of its head is missing");
        JournalHead head;
        try
        {
            head = JournalHead.Decode(seal.Open(JournalManifest.Head, row.Head.Writes, 0, row.Payload));
        }
        catch (CryptographicException e)
        {
            throw damage.Damaged($"its head cannot be opened: {e.Message}", e);
        }

        return head == row.Head ? head : throw damage.Damaged($"its head says {row.Head}, but {head} was written");
    }

    /// <summary>The head of a journal of format 1 had only the hard state.</summary>
    private static JournalHead FromBefore(JournalHead head, JournalContents contents)
    {
        var last = contents.Entries is [.., var end] ? end.Index : contents.Snapshot.Index;
        return head with
        {
            First = contents.Entries is [var first, ..] ? first.Index : last + 1, Last = last, Snapshot = contents.Snapshot.Index,
        };
    }

    private static string? Difference(JournalHead head, JournalContents contents)
    {
        if (contents.Snapshot.Index != head.Snapshot)
            return $"snapshot {head.Snapshot} was stored, but snapshot {contents.Snapshot.Index} is there";
        if (contents.Entries.Count == 0)
            return head.Count == 0 ? null : $"entries {head.First} to {head.Last} are missing";
        return contents.Entries[0].Index == head.First && contents.Entries[^1].Index == head.Last
            ? null : $"entries {head.First} to {head.Last} were stored, but {contents.Entries[0].Index} to {contents.Entries[^1].Index} are there";
    }

    private static Entry EntryOf(EntryRow row, JournalCipher seal, JournalDamage damage)
    {
        var kind = JournalManifest.KindOf(JournalManifest.Clear(row.Manifest))
            ?? throw damage.Damaged($"entry {row.Index} is stored as '{row.Manifest}', which this version does not know");
        if (!JournalManifest.IsSealed(row.Manifest))
            return new(row.Index, row.Term, kind, row.Payload);
        try
        {
            return new(row.Index, row.Term, kind, seal.Open(JournalManifest.For(kind), row.Index, row.Term, row.Payload));
        }
        catch (CryptographicException e)
        {
            throw damage.Damaged($"entry {row.Index} cannot be opened: {e.Message}", e);
        }
    }
}
