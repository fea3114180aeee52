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

    [Fact]
    public async Task A_mail_login_needs_its_secret_keeps_it_and_is_hidden_from_a_viewer()
    {
        const string Mail = "{'Notifications':{'Receivers':[{'Url':'smtp://ann@mail.example?from=a@b&to=c@d&secret=smtp'}]}}";
        var users = await UserScene.CreateAsync();
        var early = await users.SendAsync(null, "POST", Update(users), Mail);
        Assert.Contains("secret= names no secret", early.Text, StringComparison.Ordinal);
        await users.AdminAsync("POST", "/secrets/create", "{'Name':'smtp','Data':'aHVudGVyMg=='}");
        await users.AdminAsync("POST", Update(users), Mail);

        var removal = await users.SendAsync(null, "DELETE", "/secrets/smtp");
        Assert.Contains("in use by the alerts by email", removal.Text, StringComparison.Ordinal);
        foreach (var path in new[] { "/swarm", "/orch/alerts" })
            Assert.DoesNotContain("ann@", (await users.SucceedAsync("eve", "GET", path)).Text, StringComparison.Ordinal);
    }

    private static string Update(UserScene users) => $"/swarm/update?version={users.State.Swarm!.Version.Index}";
}
