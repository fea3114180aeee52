using Orchestrator.Linux;
using Orchestrator.Shared.Model;
using Orchestrator.Worker.Volumes.SharedFolders.Relay;
using Orchestrator.Worker.Volumes.SharedFolders.Relay.Rpc;
using Orchestrator.Worker.Volumes.SharedFolders.Relay.Sessions;

namespace Orchestrator.Tests.Unit.Worker.Volumes.SharedFolders;

/// <summary>A lock has one holder, and a wait for it can be interrupted.</summary>
public sealed class LockSessionTests : SessionScene
{
    [Fact]
    public void A_signal_interrupts_only_its_threads_wait_and_is_repeated_until_the_wait_has_a_reply()
    {
        var file = Open();
        var (first, second) = (Lock(file, thread: 1), Lock(file, thread: 2));
        var wait = Take();
        Take();
        States[1] = CallerState.Interrupted;

        Pass(0.5);
        Assert.Equal((FileOperation.Fgetxattr, 1), (Assert.Single(Sent).Operation, Sent[0].Thread));
        Answer(Take());
        Pass(0.1);
        Answer(wait, Errno.EINTR);

        Assert.Equal((Errno.EINTR, null, 1), (ResultOf(first), ResultOf(second), Sent.Count));
    }

    [Fact]
    public void A_grant_that_overtakes_the_interrupt_counts_and_the_threads_next_wait_does_not_meet_that_interrupt()
    {
        var file = Open();
        var granted = Lock(file);
        var wait = Take();
        States[1] = CallerState.Interrupted;
        Pass(0.1);
        var interrupt = Take();
        Answer(wait);
        States.Clear();

        Lock(file);
        Assert.Equal((0, 0), (ResultOf(granted), Sent.Count));
        Answer(interrupt);
        Assert.True(Assert.Single(Sent).WaitsForLock);
    }

    [Fact]
    public void The_next_server_gets_the_ranges_that_are_held_and_the_waits_only_after_its_grace_period()
    {
        var file = OpenAndLock();
        Lock(file, type: LockType.Unlock, start: 10, length: 5);
        Answer(Take());
        Lock(file, thread: 2);
        Stop();

        Reconnect();
        Assert.Equal([(1, 0, 9), (1, 15, long.MaxValue)], Sent.Select(call => (call.Lock.Owner, call.Lock.Start, call.Lock.End)));
        Assert.All(Sent, call => Assert.Equal(LockCommand.Set, call.Command));
        Answer(Take());
        Assert.False(Session.HasReclaimed);
        Answer(Take());
        Assert.True(Session.HasReclaimed);
        Pass(60);
        Assert.Empty(Sent);
        Session.EndGrace();

        Assert.Equal(2, Assert.Single(Sent).Lock.Owner);
        Assert.Empty(Ended);
    }

    [Theory]
    [InlineData(15)]
    [InlineData(41)]
    public void A_lock_that_is_given_up_during_a_move_is_not_reclaimed(int operation)
    {
        var file = OpenAndLock();
        Stop();

        Assert.Equal(0, ResultOf(Call((FileOperation)operation, file)));
        Pass(60);
        Reconnect();

        Assert.Equal((0, 0), (Sent.Count, Ended.Count));
    }

    [Fact]
    public void The_close_of_another_process_leaves_the_lock()
    {
        var file = OpenAndLock();
        Call(FileOperation.Flush, file, thread: 2);

        Assert.Equal(["c1"], Session.Holders);
    }

    [Fact]
    public void A_holder_is_ended_before_a_server_that_it_cannot_reach_frees_its_lock_but_not_one_that_closes_its_file()
    {
        var (kept, closed) = (OpenAndLock(thread: 1), Open());
        Lock(closed, thread: 2, LockType.Read);
        Answer(Take());
        RepliesToPings = false;

        Pass(20);
        Assert.True(Session.IsServerSilent);
        Session.Disconnect();
        Call(FileOperation.Release, closed, thread: 2);
        Assert.Empty(Ended);
        Pass(LockLease.ServerWait.TotalSeconds - 22);

        Assert.Equal(["c1"], Ended);
        Reconnect();
        Assert.Equal(Errno.EIO, ResultOf(Call(FileOperation.Write, kept)));
    }

    [Fact]
    public void A_holder_whose_lock_cannot_be_reclaimed_is_ended_before_the_server_is_told()
    {
        OpenAndLock();
        Session.Disconnect();
        Reconnect();
        Answer(Take(), Errno.EAGAIN);
        Assert.Equal(FileOperation.Release, Sent[0].Operation);
        Answer(Take());
        Assert.False(Session.HasReclaimed);

        Pass(2.5);

        Assert.Equal(("c1", true), (Assert.Single(Ended), Session.HasReclaimed));
    }

    [Theory]
    [InlineData(0, 0)]
    [InlineData(1, 1)]
    public void The_holder_of_a_deleted_file_goes_on_but_not_that_of_a_file_that_a_restore_takes_away(int links, int ended)
    {
        OpenAndLock();
        Stop(links);

        Reconnect(Errno.ESTALE);
        Pass(30);

        Assert.Equal((true, ended), (Session.HasReclaimed, Ended.Count));
    }

    [Fact]
    public void A_wait_during_the_grace_period_can_be_interrupted()
    {
        var file = Open();
        Stop();
        Reconnect();
        var wait = Lock(file);
        States[1] = CallerState.Interrupted;

        Pass(0.1);

        Assert.Equal((Errno.EINTR, 0), (ResultOf(wait), Sent.Count));
    }

    [Fact]
    public void The_end_of_the_client_ends_the_holders()
    {
        OpenAndLock();

        Session.End();

        Assert.Equal(["c1"], Ended);
    }

    [Theory]
    [InlineData(2, false, true)]
    [InlineData(1, false, false)]
    [InlineData(2, true, false)]
    public void A_grace_period_ends_early_when_all_clients_have_reclaimed_unless_a_primary_was_lost(int reclaimed, bool loss, bool isOver)
    {
        var time = new Microsoft.Extensions.Time.Testing.FakeTimeProvider();
        NodeId[] clients = [new("a"), new("b")];
        var (grace, folder) = (new LockGrace(server: 1, time), new ServedFolder("id", "sock") { Clients = clients, FollowsLoss = loss });

        Array.ForEach(clients[..reclaimed], grace.AddReclaimed);

        Assert.Equal(isOver, grace.IsOver(folder));
        time.Advance(LockLease.ServerWait);
        Assert.True(grace.IsOver(folder));
    }
}
