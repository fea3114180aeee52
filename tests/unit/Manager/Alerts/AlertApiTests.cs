using Orchestrator.Tests.Unit.Manager.Users;

namespace Orchestrator.Tests.Unit.Manager.Alerts;

public sealed class AlertApiTests
{
    private const string Receiver = "{'Notifications':{'Receivers':[{'Url':'https://hooks.example/hunter2'}]}}";

    [Fact]
    public async Task Only_an_admin_reads_a_receivers_URL_and_a_stock_clients_update_keeps_it()
    {
        var users = await UserScene.CreateAsync();
        await users.AdminAsync("POST", Update(users), Receiver);
        await users.AdminAsync("POST", Update(users), "{'Name':'default'}");

        Assert.Contains("hunter2", (await users.AdminAsync("GET", "/swarm")).Text, StringComparison.Ordinal);
        Assert.Contains("hooks.example", (await users.SucceedAsync("eve", "GET", "/orch/alerts")).Text, StringComparison.Ordinal);
        foreach (var (user, path) in new[] { ("eve", "/swarm"), ("ci", "/swarm"), ("eve", "/orch/alerts") })
            Assert.DoesNotContain("hunter2", (await users.SucceedAsync(user, "GET", path)).Text, StringComparison.Ordinal);
    }

    [Fact]
    public async Task All_problems_of_the_settings_are_named_at_once_without_the_URLs()
    {
        var users = await UserScene.CreateAsync();
        var call = await users.SendAsync(null, "POST", Update(users), """
            {'Notifications':{'After':5000,'ClusterName':'a\nb',
              'Receivers':[{'Url':'file:///hunter2'},{'Url':'http://a/hunter2'},{'Url':'http://a/hunter2'},{}]}}
            """);

        Assert.Equal(400, call.Status);
        Assert.All(
            ["Receivers[0].Url", "Receivers[2].Url", "Receivers[3].Url", "Notifications.After", "Notifications.ClusterName"],
            field => Assert.Contains(field, call.Text, StringComparison.Ordinal));
        Assert.DoesNotContain("hunter2", call.Text, StringComparison.Ordinal);
    }

    private static string Update(UserScene users) => $"/swarm/update?version={users.State.Swarm!.Version.Index}";
}
