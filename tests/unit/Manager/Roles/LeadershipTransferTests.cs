using Microsoft.Extensions.Logging.Abstractions;
using Microsoft.Extensions.Time.Testing;
using Orchestrator.Manager.Roles;
using Orchestrator.Manager.State;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Protocol;
using Orchestrator.Shared.Rpc;

namespace Orchestrator.Tests.Unit.Manager.Roles;

public sealed class LeadershipTransferTests
{
    private static readonly NodeId Self = new("self");
    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(30);

    [Fact]
    public async Task A_hand_over_that_fails_is_tried_again_before_the_manager_goes_for_good()
    {
        var managers = new FakeManagers { Refusals = 2 };
        var control = new FakeControl();
        await Going(managers, control).LeaveAsync(Timeout, TestContext.Current.CancellationToken);
        Assert.Equal((3, 1), (managers.Asked, control.LeaveCalls));
    }

    [Fact]
    public async Task A_missing_successor_is_reported_at_the_timeout()
    {
        var managers = new FakeManagers { Refusals = int.MaxValue };
        var control = new FakeControl();
        var time = new FakeTimeProvider();
        var leaving = Going(managers, control, time).LeaveAsync(Timeout, TestContext.Current.CancellationToken);
        time.Advance(Timeout);
        var unheard = await Assert.ThrowsAsync<RpcException>(() => leaving);
        Assert.Equal(("nobody takes it", 0), (unheard.Detail, control.LeaveCalls));
    }

    private static LeadershipTransfer Going(FakeManagers managers, FakeControl control, TimeProvider? time = null) => new(
        Self, managers, new ControlCaller(() => [new ManagerPeer { Address = "there:2377" }], _ => control, TimeProvider.System),
        time ?? TimeProvider.System, NullLogger.Instance);

    private sealed class FakeManagers : IManagers
    {
        internal int Refusals { get; init; }

        internal int Asked { get; private set; }

        public ManagersView View => new(Self, Asked > Refusals ? null : Self, []);

        public Task AddAsync(MemberKey member, CancellationToken stop) => throw new InvalidOperationException("nobody comes");

        public Task RemoveAsync(MemberKey member, CancellationToken stop) => throw new InvalidOperationException("the leader does that");

        public Task HandOverAsync(CancellationToken stop) =>
            ++Asked > Refusals ? Task.CompletedTask : throw new ManagersException("nobody takes it");
    }

    private sealed class FakeControl : IControl
    {
        internal int LeaveCalls { get; private set; }

        public Task<ProposeReply> ProposeAsync(ProposeRequest request, CancellationToken stop) =>
            throw new InvalidOperationException("nothing is written");

        public Task<AdmitReply> AdmitAsync(AdmitRequest request, CancellationToken stop) =>
            throw new InvalidOperationException("nobody comes");

        public Task<LeaveReply> LeaveAsync(LeaveRequest request, CancellationToken stop)
        {
            Assert.Equal(Self, request.NodeId);
            LeaveCalls++;
            return Task.FromResult(new LeaveReply());
        }
    }
}
