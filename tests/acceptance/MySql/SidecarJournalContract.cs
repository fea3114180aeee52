using System.Diagnostics;
using Orchestrator.Manager.Raft.Storage;

namespace Orchestrator.Tests.Acceptance.MySql;

/// <summary>The journal contract on a real server, through the sidecar; and the failures that these add: either can go away.</summary>
public abstract class SidecarJournalContract : JournalContract
{
    private readonly MySqlFamilyServer server;

    private protected SidecarJournalContract(MySqlFamilyServer server)
    {
        this.server = server;
        try
        {
            server.Execute("journal", "DROP TABLE IF EXISTS orch_journal, orch_journal_format");
        }
        catch
        {
            Dispose(); // nobody else does when a constructor throws
            throw;
        }
    }

    private protected override JournalOptions Options => base.Options with { Server = server.Uri };

    [Fact]
    public async Task Two_nodes_share_a_server_and_a_demoted_one_deletes_its_events()
    {
        await using (var other = Journals.Open(Options with { Directory = Root["other"], PersistenceId = "other" }))
        {
            await using var ours = Journal();
            await Task.WhenAll(other.OpenAsync(default), ours.OpenAsync(default));
            await Task.WhenAll(other.WriteAsync(Write(Entry(1, 1, "other"))), ours.WriteAsync(Write(Entry(1, 1), Entry(2, 1))));
        }

        Assert.Contains("persistence_id is 'other'", Journals.Erase(Root["other"], null), StringComparison.Ordinal);
        Assert.Null(Journals.Erase(Root["other"], server.Uri));
        Assert.Equal(0, server.Scalar("SELECT count(*) FROM orch_journal WHERE persistence_id <> 'raft'"));
        Assert.Equal(2, (await ReopenAsync()).Entries.Count);
    }

    [Fact]
    public async Task Events_that_nothing_needs_any_more_go()
    {
        await using (var journal = Journal())
        {
            await journal.OpenAsync(default);
            for (var i = 1ul; i <= 600; i++)
                await journal.WriteAsync(Write(Entry(i, 1)));
            await journal.SaveSnapshotAsync(new(590, 1, Alone), new byte[200_000], compactThrough: 580);
            for (var i = 601ul; server.Scalar("SELECT count(*) FROM orch_journal") > 300; i++)
                await journal.WriteAsync(Write(Entry(i, 1)));
        }

        Assert.Equal(580ul, (await ReopenAsync()).Entries[0].Index);
    }

    [Fact]
    public async Task Writes_wait_while_the_server_is_away_and_go_on_when_it_is_back()
    {
        await using var journal = Journal();
        await journal.OpenAsync(default);
        await journal.WriteAsync(Write(Entry(1, 1)));
        server.Crash();
        var waiting = journal.WriteAsync(Write(Entry(2, 1)));
        var after = journal.WriteAsync(Write(Entry(3, 1)));
        Assert.False(waiting.IsCompleted);
        server.Start();
        await Task.WhenAll(waiting, after);
        await journal.DisposeAsync();
        Assert.Equal([1ul, 2ul, 3ul], (await ReopenAsync()).Entries.Select(e => e.Index));
    }

    [Fact]
    public async Task Crashes_of_server_and_sidecar_under_load_lose_nothing_acknowledged_and_write_nothing_twice()
    {
        await using var journal = Journal();
        await journal.OpenAsync(default);
        using var stop = new CancellationTokenSource();
        var acknowledged = 0ul;
        var load = Task.Run(async () =>
        {
            while (!stop.IsCancellationRequested)
            {
                await journal.WriteAsync(Write(Entry(acknowledged + 1, 1)));
                acknowledged++;
            }
        });
        for (var n = 0; n < 6; n++)
        {
            var before = acknowledged;
            while (acknowledged < before + 5 && !load.IsCompleted)
                await Task.Delay(TimeSpan.FromMilliseconds(10 + n), TimeProvider.System);
            if (n % 2 == 0)
            {
                FindSidecar().Kill();
                continue;
            }

            server.Crash();
            server.Start();
        }

        stop.Cancel();
        await load;
        await journal.DisposeAsync();
        Assert.Equal(acknowledged, (ulong)(await ReopenAsync()).Entries.Count);
    }

    [Fact]
    public async Task The_sidecar_ends_with_its_journal()
    {
        Process sidecar;
        await using (var journal = Journal())
        {
            await journal.OpenAsync(default);
            sidecar = FindSidecar();
        }

        Assert.True(sidecar.WaitForExit(0));
        Assert.Empty(Directory.EnumerateFiles(Root["j"], "*.sock"));
    }

    [Fact]
    public async Task A_journal_that_was_taken_over_writes_nothing_any_more()
    {
        await using var journal = Journal();
        await journal.OpenAsync(default);
        await journal.WriteAsync(Write(Entry(1, 1)));
        // As a second daemon behind a proxy that gives sessions away.
        server.Execute("journal", "INSERT INTO orch_journal (deleted, persistence_id, sequence_number, created, message) SELECT 0, 'raft', MAX(sequence_number) + 1, 0, X'01' FROM orch_journal");
        var refusal = await Assert.ThrowsAsync<JournalException>(() => journal.WriteAsync(Write(Entry(2, 1))));
        Assert.Contains("another daemon has taken it over", refusal.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_server_that_comes_back_with_less_is_refused()
    {
        await using var journal = Journal();
        await journal.OpenAsync(default);
        await journal.WriteAsync(Write(Entry(1, 1)));
        await journal.WriteAsync(Write(Entry(2, 1)));
        server.Execute("journal", "DELETE FROM orch_journal ORDER BY sequence_number DESC LIMIT 1");
        server.Crash();
        server.Start();
        var refusal = await Assert.ThrowsAsync<JournalException>(() => journal.WriteAsync(Write(Entry(3, 1))));
        Assert.Contains("has 1 transactions, but 2 were acknowledged", refusal.Message, StringComparison.Ordinal);
        await journal.DisposeAsync();
        Assert.Contains("it has 1 transactions, but 2 were acknowledged", await RefusalAsync(), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("DELETE FROM orch_journal WHERE sequence_number = 2", "events 2 to 2 are missing in the middle")]
    [InlineData("UPDATE orch_journal SET message = X'03' WHERE sequence_number = 2", "the rows are cut off")]
    [InlineData(
        "UPDATE orch_journal SET message = X'09' WHERE sequence_number = 2", "event 2 is of a kind that this version does not know")]
    [InlineData("UPDATE orch_journal_format SET version = 7", "has format 7, but this version of orch reads 1")]
    [InlineData("DELETE FROM orch_journal", "has lost acknowledged writes")]
    public async Task Tampered_rows_are_reported(string sql, string expected)
    {
        await WriteThreeAsync();
        await ReopenAsync();
        server.Execute("journal", sql);
        Assert.Contains(expected, await RefusalAsync(), StringComparison.Ordinal);
    }

    [Fact]
    public async Task Tables_whose_creation_was_interrupted_are_completed()
    {
        await ReopenAsync();
        server.Execute("journal", "DELETE FROM orch_journal_format");
        await WriteThreeAsync();
        Assert.Equal(3, (await ReopenAsync()).Entries.Count);
    }

    [Fact]
    public async Task A_server_that_may_lose_what_it_acknowledged_is_refused()
    {
        server.Execute("", "SET GLOBAL innodb_flush_log_at_trx_commit = 2");
        try
        {
            Assert.Contains("innodb_flush_log_at_trx_commit=2", await RefusalAsync(), StringComparison.Ordinal);
        }
        finally
        {
            server.Execute("", "SET GLOBAL innodb_flush_log_at_trx_commit = 1");
        }
    }

    [Fact]
    public async Task A_server_that_refuses_writes_for_a_while_makes_them_wait()
    {
        await using var journal = Journal();
        await journal.OpenAsync(default);
        server.Execute("", "CREATE USER IF NOT EXISTS 'plain'@'localhost'; GRANT ALL ON journal.* TO 'plain'@'localhost'");
        await using var plain = Journals.Open(
            Options with
            {
                Directory = Root["plain"], PersistenceId = "plain",
                Server = server.Uri.Replace("root@", "plain@", StringComparison.Ordinal),
            });
        await plain.OpenAsync(default);
        server.Execute("", "SET GLOBAL read_only = 1"); // holds for users other than root
        var waiting = plain.WriteAsync(Write(Entry(1, 1)));
        await journal.WriteAsync(Write(Entry(1, 1)));
        Assert.False(waiting.IsCompleted);
        server.Execute("", "SET GLOBAL read_only = 0");
        await waiting;
    }

    [Fact]
    public async Task An_unreachable_server_or_an_unknown_user_is_reported_without_the_password()
    {
        var wrong = Options with { Server = $"mysql://root:hunter2@localhost/journal?socket={server.Socket}" };
        await using (var journal = Journals.Open(wrong))
            await RefusedAsync(journal, "Access denied");
        var away = Options with { Server = "mysql://root:hunter2@localhost:1/journal", ServerTimeout = TimeSpan.FromMilliseconds(1) };
        await using (var journal = Journals.Open(away))
            await RefusedAsync(journal, "the journal mysql://localhost:1/journal could not be reached");
    }

    [Fact]
    public async Task Over_tcp_the_server_proves_itself_and_the_password_may_be_in_a_file()
    {
        var certificates = new ApiCertificates().Issue(Root["tls"], "db", ["127.0.0.1"]);
        var foreign = new ApiCertificates().Issue(Root["strangers"], "db");
        var port = FreePorts.Next();
        server.Crash();
        server.Start("--skip-networking=0", "--bind-address=127.0.0.1", $"--port={port}", $"--ssl-cert={certificates}/cert.pem",
            $"--ssl-key={certificates}/key.pem");
        try
        {
            server.Execute("", "DROP USER IF EXISTS 'keeper'@'%'; CREATE USER 'keeper'@'%' IDENTIFIED BY 'hunter2' REQUIRE SSL; GRANT ALL ON kept.* TO 'keeper'@'%'");
            await File.WriteAllTextAsync(Root["password"], "hunter2\n");
            JournalOptions With(string authority) => Options with
            {
                Server = $"mysql://keeper@127.0.0.1:{port}/kept?ssl-mode=verify_identity&ssl-ca={authority}/ca.pem&password-file={Root["password"]}",
                ServerTimeout = TimeSpan.FromMilliseconds(1),
            };
            await using (var journal = Journals.Open(With(certificates)))
            {
                await journal.OpenAsync(default); // the database is made
                await journal.WriteAsync(Write(Entry(1, 1)));
            }

            await using var other = Journals.Open(With(foreign));
            await RefusedAsync(other, "could not be reached");
        }
        finally
        {
            server.Crash();
            server.Start();
        }
    }

    private protected override long Writes() => server.Scalar("SELECT MAX(sequence_number) FROM orch_journal");

    private protected override Task UntilOldChunksAreGoneAsync() => Task.CompletedTask; // they go with their events

    private static async Task RefusedAsync(ISealedJournal journal, string expected)
    {
        var refusal = await Assert.ThrowsAnyAsync<JournalException>(() => journal.OpenAsync(default));
        Assert.Contains(expected, refusal.Message, StringComparison.Ordinal);
        Assert.DoesNotContain("hunter2", refusal.ToString(), StringComparison.Ordinal);
    }

    /// <summary>The process that keeps the journal in this test's directory.</summary>
    private Process FindSidecar() => SidecarProcesses.Find(Root["j"])!;
}
