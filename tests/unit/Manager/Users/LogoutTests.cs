using Orchestrator.Manager.State;
using Orchestrator.Manager.Users.State;
using Orchestrator.Shared.Model.Users;

namespace Orchestrator.Tests.Unit.Manager.Users;

public sealed class LogoutTests
{
    [Fact]
    public async Task A_logout_outlasts_a_snapshot_and_leaves_the_users_other_calls_alone()
    {
        var scene = await UserScene.CreateAsync();
        var version = scene.User("eve").Version;
        Assert.Null(scene.Propose(new LogOutUser("eve", Session(1)) { At = scene.Scene.Now }).Refusal);

        using var snapshot = new MemoryStream([.. StateSnapshot.Lines(scene.State).SelectMany(line => line)]);
        var stored = (await StateSnapshot.ReadAsync(snapshot, TestContext.Current.CancellationToken)).UserNamed("eve")!;
        Assert.Equal((true, false, version), (stored.Login.HasEnded(Session(1)), stored.Login.HasEnded(Session(0)), stored.User.Version));
    }

    [Fact]
    public void Further_logouts_bring_no_session_back_and_take_bounded_space()
    {
        var sessions = Enumerable.Range(0, 3 * UserLogin.MaxLogouts).Select(Session).ToList();
        var login = sessions.Aggregate(new UserLogin("token", "certificate"), (known, session) => known.WithLogout(session));

        Assert.All(sessions, session => Assert.True(login.HasEnded(session)));
        Assert.Equal(UserLogin.MaxLogouts, login.Logouts!.Count);
        Assert.False(login.HasEnded(Session(sessions.Count)));
    }

    private static DashboardSession Session(int number) => new($"session {number}", Scene.Start.AddSeconds(number));
}
