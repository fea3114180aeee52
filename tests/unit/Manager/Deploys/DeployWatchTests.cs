using System.Text;
using Orchestrator.Manager.State;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Json;
using Orchestrator.Tests.Doubles;
using Orchestrator.Tests.Unit.Manager.Api;
using Orchestrator.Tests.Unit.Manager.Users;
using static Orchestrator.Tests.Doubles.StackLab;

namespace Orchestrator.Tests.Unit.Manager.Deploys;

public sealed class DeployWatchTests
{
    [Fact]
    public async Task A_watch_sends_the_deploys_of_its_stack_when_they_differ()
    {
        var lab = new StackLab();
        Assert.Null(lab.Apply(lab.Request(new() { Services = [WebServer("web", 1)] })).Refusal);
        var begun = lab.State;
        lab.Finish();

        var lines = await WatchAsync($"nodes={{\"id\":[\"none\"]}}&deploys={Stack}", begun, begun, lab.State, ClusterState.Empty);

        Assert.Equal(["Updating", "Done", ""], lines.Select(line => string.Join(' ', line.Deploys!.Select(deploy => deploy.State))));
        Assert.Null(Assert.Single(await WatchAsync("nodes={}", begun)).Deploys);
    }

    [Fact]
    public async Task A_deployer_cannot_watch_the_deploys_of_another_stack()
    {
        var scene = await UserScene.CreateAsync();
        Assert.Equal(403, (await scene.SendAsync("ci", "GET", "/orch/watch?services={}&deploys=bank")).Status);
    }

    /// <summary>The watch sees each state once.</summary>
    private static async Task<List<WatchedChanges>> WatchAsync(string query, params ClusterState[] states)
    {
        var time = new TurnTime();
        var node = new FakeNode { Time = time, Current = states[0] };
        time.OnTurn = turn =>
        {
            node.IsManager = turn < states.Length;
            node.Current = states[Math.Min(turn, states.Length - 1)];
        };
        var call = await node.SendAsync("GET", $"/orch/watch?{query}");
        return
        [
            .. call.Text.Split('\n', StringSplitOptions.RemoveEmptyEntries)
                .Select(line => ModelJson.Read<WatchedChanges>(Encoding.UTF8.GetBytes(line))),
        ];
    }

    /// <summary>A watch ends each turn with a short pause, and then waits for a second or more. Here both pass at once.</summary>
    private sealed class TurnTime : TimeProvider
    {
        private int turns;

        internal Action<int> OnTurn { get; set; } = _ => { };

        public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period)
        {
            if (dueTime < TimeSpan.FromSeconds(1))
                OnTurn(++turns);
            return base.CreateTimer(callback, state, TimeSpan.FromMilliseconds(1), period);
        }
    }
}
