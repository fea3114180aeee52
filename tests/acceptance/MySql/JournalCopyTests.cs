using System.Text;
using Orchestrator.Manager.Raft.Core;
using Orchestrator.Manager.Raft.Storage;

namespace Orchestrator.Tests.Acceptance.MySql;

/// <summary>A stopped manager's journal goes from any kind of store to any other.</summary>
public sealed class JournalCopyTests(MariaDbServer maria, PostgresServer postgres)
    : IClassFixture<MariaDbServer>, IClassFixture<PostgresServer>, IDisposable
{
    private readonly TemporaryDirectory root = new();
    private readonly string id = Guid.NewGuid().ToString("N");

    public void Dispose() => root.Dispose();

    [Fact]
    public Task A_journal_is_the_same_on_postgres_and_back_and_goes_on_in_each() => CopyThroughAsync(postgres.Uri, null);

    [Fact]
    public Task A_journal_is_the_same_after_a_round_through_every_kind_and_goes_on_in_each() =>
        CopyThroughAsync(maria.Uri, postgres.Uri, maria.Uri, null, postgres.Uri, null);

    [Fact]
    public async Task Only_the_newest_copy_is_taken_and_none_replaces_a_newer_one()
    {
        await WriteAsync(null, 1);
        new JournalCopy(At(null), At(maria.Uri)).Run();
        await WriteAsync(maria.Uri, 2);
        Assert.Contains("is an outdated copy: it has 1 transactions, but this manager has written 2", Refusal(null, postgres.Uri),
            StringComparison.Ordinal);
        File.Delete(Path.Combine(root["j"], HighWaterMark.FileName)); // no record of the last transaction is left
        Assert.Contains("holds a newer journal of this manager: it has 2 transactions", Refusal(null, maria.Uri), StringComparison.Ordinal);
        Assert.Contains("holds no journal of", Refusal(postgres.Uri, null), StringComparison.Ordinal);
        Assert.Equal("source and target are the same journal", Refusal(null, null));
    }

    [Fact]
    public async Task The_journal_of_a_manager_that_runs_is_not_copied()
    {
        await using var journal = Journals.Open(At(maria.Uri));
        await journal.OpenAsync(default);
        await journal.WriteAsync(new(new(2, new(7), 0), [Entry(1)]));
        Assert.Contains("is in use by another", Refusal(maria.Uri, null), StringComparison.Ordinal);
    }

    private async Task CopyThroughAsync(params string?[] servers)
    {
        var state = Enumerable.Range(0, 3_000_000).Select(i => (byte)(i / 1000)).ToArray();
        await using (var journal = Journals.Open(At(null)))
        {
            await journal.OpenAsync(default);
            await journal.WriteAsync(new(new(2, new(7), 300), [.. Enumerable.Range(1, 300).Select(i => Entry((ulong)i))]));
            await journal.SaveSnapshotAsync(new(290, 2, Membership.FromVoters([new(7)])), state, compactThrough: 200);
            await journal.ProtectKeysAsync(new byte[32]); // a locked journal is copied without its key
        }

        string? from = null;
        var last = 300ul;
        foreach (var to in servers)
        {
            new JournalCopy(At(from), At(to)).Run();
            await using var journal = Journals.Open(At(to) with { UnlockKey = new byte[32] });
            var contents = await journal.OpenAsync(default);
            Assert.Equal(last, contents.Entries[^1].Index);
            Assert.All(contents.Entries, e => Assert.Equal($"entry {e.Index}", Encoding.UTF8.GetString(e.Data.Span)));
            Assert.Equal(state, (await journal.ReadSnapshotAsync(default))!.Value.State.ToArray());
            await journal.WriteAsync(new(new(2, new(7), last), [Entry(++last)]));
            from = to;
        }
    }

    private async Task WriteAsync(string? server, ulong index)
    {
        await using var journal = Journals.Open(At(server));
        await journal.OpenAsync(default);
        await journal.WriteAsync(new(new(2, new(7), 0), [Entry(index)]));
    }

    private string Refusal(string? from, string? to) =>
        Assert.ThrowsAny<JournalException>(() => new JournalCopy(At(from), At(to)).Run()).Message;

    private JournalOptions At(string? server) => new() { Directory = root["j"], PersistenceId = id, Server = server };

    private static Entry Entry(ulong index) => new(index, 2, EntryKind.Command, Encoding.UTF8.GetBytes($"entry {index}"));
}
