using System.Net;
using Microsoft.Extensions.Logging.Abstractions;
using Orchestrator.Dashboard;
using Orchestrator.Shared.Model.Users;

namespace Orchestrator.Tests.Unit.Dashboard;

/// <summary>Logins with a user's token, at a daemon that responds with the token that it got.</summary>
public sealed class DashboardUserTests
{
    private const string Password = "correct horse";

    private static readonly string Token = UserToken.Write(new byte[UserToken.SecretBytes], UserToken.PinOf([]), ["192.0.2.1:2378"]);

    private readonly AsyncLocal<string?> acting = new();
    private bool isRemoved;

    [Fact]
    public async Task Each_session_calls_the_daemon_with_its_own_rights()
    {
        await using var server = await StartAsync();
        using var user = await LogInAsync(server, Token, HttpStatusCode.NoContent);
        using var admin = await LogInAsync(server, Password, HttpStatusCode.NoContent);

        Assert.Equal((Token, "own rights"), (await GetAsync(user, "api/services"), await GetAsync(admin, "api/services")));
        Assert.Contains("\"User\":\"eve\",\"Role\":\"viewer\"", await GetAsync(user, "own/session"), StringComparison.Ordinal);
        Assert.Contains("\"Role\":\"admin\"", await GetAsync(admin, "own/session"), StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_session_names_the_permissions_of_its_role()
    {
        await using var server = await StartAsync();
        using var user = await LogInAsync(server, Token, HttpStatusCode.NoContent);

        Assert.Contains(
            "[\"Basic\",\"ReadStack\",\"ReadCluster\"]", await GetAsync(user, "own/session"), StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_removed_user_gets_the_login_page_and_cannot_log_in()
    {
        await using var server = await StartAsync();
        using var user = await LogInAsync(server, Token, HttpStatusCode.NoContent);
        isRemoved = true;

        using var page = await user.GetAsync("", CancellationToken.None);
        Assert.Equal(HttpStatusCode.Unauthorized, page.StatusCode);
        (await LogInAsync(server, Token, HttpStatusCode.Forbidden)).Dispose();
    }

    [Fact]
    public async Task A_logout_ends_the_session()
    {
        await using var server = await StartAsync();
        using var user = await LogInAsync(server, Token, HttpStatusCode.NoContent);
        (await user.PostAsync("logout", null, CancellationToken.None)).Dispose();
        Assert.Contains("log in first", await GetAsync(user, "api/services"), StringComparison.Ordinal);
    }

    private static async Task<string> GetAsync(HttpClient browser, string path)
    {
        using var response = await browser.GetAsync(path, CancellationToken.None);
        return await response.Content.ReadAsStringAsync(CancellationToken.None);
    }

    private static async Task<HttpClient> LogInAsync(DashboardServer server, string secret, HttpStatusCode expected)
    {
        var browser = new HttpClient { BaseAddress = new(server.Address) };
        using var body = new StringContent(secret);
        using var response = await browser.PostAsync("login", body, CancellationToken.None);
        Assert.Equal(expected, response.StatusCode);
        return browser;
    }

    private Task<DashboardServer> StartAsync() => DashboardServer.StartAsync(
        new() { Password = Password },
        new DaemonClient(
            "unix:///test",
            (_, _, _, _) => Task.FromResult(new HttpResponseMessage { Content = new StringContent(acting.Value ?? "own rights") }),
            (_, _, _) => throw new IOException("no program"))
        {
            ActAs = token => acting.Value = token,
            IdentifyAsync = _ => Task.FromResult(acting.Value == Token && !isRemoved ? new UserSpec { Name = "eve" } : null),
        },
        (_, _) => { }, TimeProvider.System, NullLoggerFactory.Instance, CancellationToken.None);
}
