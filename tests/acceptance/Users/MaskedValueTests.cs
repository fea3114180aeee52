namespace Orchestrator.Tests.Acceptance.Users;

/// <summary>A stored password in a command, a health check, a hook, a label and a build, on a manager and a worker.</summary>
public sealed class MaskedValueTests
{
    private const string Password = "correct-horse-battery-staple-0123456789", Part = "correct-horse|0123456789";
    private const string Switch = "192.168.200.1", Dashboard = "127.0.0.1:8099";

    /// <summary>The message about the hook cuts its command inside the password.</summary>
    private const string Stack = """
        x-orch: {dialect: swarm}
        services:
          web:
            build: {context: ., args: [PASSWORD], labels: ["built=${PASSWORD}"]}
            init: true
            command: [sh, -c, 'echo "started with $$1"; sleep 1d; true', --requirepass, "${PASSWORD}"]
            healthcheck: {test: 'echo "checked ${PASSWORD}"', interval: 1s}
            labels: ["login=app:${PASSWORD}"]
            deploy: {mode: global, labels: ["login=app:${PASSWORD}"]}
          check:
            image: busybox
            init: true
            command: sleep 1d
            healthcheck: {test: 'echo "cannot connect with ${PASSWORD}"; exit 1', interval: 1s, retries: 2}
            deploy: {placement: {constraints: [node.role == worker]}}
          hook:
            image: busybox
            init: true
            command: sleep 1d
            post_start: [{command: [sh, -c, 'echo "the database has refused the login of app with ${PASSWORD}"; exit 1']}]
            deploy: {placement: {constraints: [node.role == manager]}}
          missing:
            image: busybox
            command: ["${PASSWORD}"]
        """;

    private static readonly string[] Commands =
    [
        "stack ps --no-trunc shop", "stack history shop", "stack env ls shop", "stack logs shop", "service inspect shop_web shop_hook",
        "service inspect --pretty shop_web", "problems --all", "alert ls", "events --audit", "events --since 1h --until 0s",
        "ps -a --no-trunc", "image inspect shop_web", "system df -v",
    ];

    [Fact]
    public async Task A_failed_deploy_prints_no_password_of_the_shell_but_its_ordinary_settings()
    {
        const string Failing = "services: {import: {image: busybox, command: [sh, -c, 'echo ${LOGIN} ${LEVEL}; exit 1']}}";
        await using var lab = await LabCluster.UpAsync(1);
        var orch = lab.Orch().WithVariable("LOGIN", Password).WithVariable("LEVEL", "warning");

        var deploy = await orch.WithInput(Failing).TryAsync("stack deploy --resolve-image never -c - shop");

        AssertHidden("the deploy", deploy.Output + deploy.Error, "| ${LOGIN} warning");
    }

    [Fact]
    public async Task No_output_for_a_viewer_no_alert_and_no_daemon_log_has_a_stored_password()
    {
        using var work = new ScratchFolder();
        await using var lab = await LabCluster.UpAsync(2, "--managers", "1");
        var outside = lab.Inside("switch").With($"env -C {work.Path} DOCKER_CONFIG={work.At("docker")} no_proxy=*");
        var admin = outside.With($"'{OrchBinary.Path}' -H unix://{lab.Socket("host1")}");
        var inbox = await StartReceiversAsync(lab);
        var token = await admin.RunAsync("user create eve --role viewer");
        var viewer = outside.With($"ORCH_TOKEN={token} '{OrchBinary.Path}'");
        File.WriteAllText(work.At("compose.yml"), Stack);
        File.WriteAllText(work.At("Dockerfile"), "FROM busybox\nARG PASSWORD\nRUN set -x; echo login $PASSWORD\n");
        await admin.RunAsync($"stack env set shop PASSWORD={Password}");

        var deploy = (await admin.TryAsync("stack deploy -d shop")).Succeeded();

        AssertHidden("the build", deploy.Output + deploy.Error, "+ echo login ${PASSWORD}");
        AssertHidden("the mails", await CommandRunner.Machine.EventuallyAsync($"cat {inbox}", "cannot.{1,3}connect"), "${PASSWORD}");
        await admin.EventuallyAsync("service logs notify_receiver", "cannot connect");
        AssertHidden("the webhooks", (await admin.TryAsync("service logs notify_receiver")).Error, "with ${PASSWORD}");
        AssertHidden("an admin's tasks", await admin.EventuallyAsync("stack ps --no-trunc shop", "post_start"), "with ${PASSWORD}…");
        await admin.EventuallyAsync("service ls --filter name=shop_web", "2/2");
        await admin.ShowsAsync("service inspect shop_web", Password);
        await admin.ShowsAsync("service logs shop_web", Password);

        // The tasks keep the former value.
        await admin.RunAsync("stack env set shop PASSWORD=another-value");
        await SearchCommandsAsync(viewer, await admin.LinesAsync("service ps -q --no-trunc shop_web"));
        await SearchDashboardAsync(admin, outside.With("curl -sS -b cookies -c cookies"), token);
        var routes = await new UserClients(outside, admin, "", token).ReadEverythingAsync(token, "shop", "shop_web", "shop_hook.1");
        AssertHidden("the routes", routes, "app:${PASSWORD}");
        AssertHidden("the manager's log", lab.DaemonLog("host1"), "login of app with ${PASSWORD}");
        AssertHidden("the worker's log", lab.DaemonLog("host2"), "cannot connect with ${PASSWORD}");
    }

    private static async Task SearchCommandsAsync(CommandRunner viewer, string[] tasks)
    {
        foreach (var command in Commands)
        {
            var result = await viewer.TryAsync(command); // the exit code of "problems" says that there are some
            AssertHidden(command, result.Output, "\n");
        }

        AssertHidden("the service's log", await viewer.RunAsync("service logs shop_web"), "started with ${PASSWORD}");
        Assert.Empty(await viewer.RunAsync("service logs --grep horse shop_web"));
        foreach (var task in tasks)
        {
            var container = await viewer.RunAsync($"inspect --format {{{{.Status.ContainerStatus.ContainerID}}}} {task}");
            AssertHidden("a task", await viewer.RunAsync($"inspect {task}"), "${PASSWORD}");
            AssertHidden("a container", await viewer.RunAsync($"inspect {container}"), "checked ${PASSWORD}");
            AssertHidden("a container's log", await viewer.RunAsync($"logs {container}"), "started with ${PASSWORD}");
            AssertHidden("a container's processes", await viewer.RunAsync($"top {container}"), "--requirepass ${PASSWORD}");
        }
    }

    private static async Task SearchDashboardAsync(CommandRunner admin, CommandRunner browser, string token)
    {
        await using var dashboard = admin.Start($"dashboard --users --listen {Dashboard}");
        await browser.EventuallyAsync($"--data-binary {token} {Dashboard}/login");
        foreach (var path in (string[])["own/stacks/shop/file", "api/services", "api/tasks", "api/orch/problems", "api/containers/json"])
            AssertHidden($"the dashboard's {path}", await browser.RunAsync($"{Dashboard}/{path}"), "${PASSWORD}");
    }

    /// <returns>The file of the mails.</returns>
    private static async Task<string> StartReceiversAsync(LabCluster lab)
    {
        var exim = await ClientPrograms.DebianAsync("exim4-daemon-light", "exim4", "usr/sbin");
        var (orch, folder) = (lab.Orch(), Path.Combine(lab.Root, "mail"));
        await lab.Inside("switch").SpawnAsync($"{Checkout.At("tests/acceptance/Alerts/mail-server")} {exim} {folder} {Switch}");
        await CommandRunner.Machine.EventuallyAsync($"test -s {folder}/exim.conf");
        await new CommandRunner([.. lab.Command("restart", "host1")]).WithVariable("SSL_CERT_FILE", $"{folder}/ca.crt").RunAsync("");
        await orch.WithInput("open sesame").EventuallyAsync("secret create smtp -");
        await orch.DeployFileAsync("examples/stacks/notify.yml", "-d notify");
        await orch.RunAsync("service rm notify_broken");
        await orch.EventuallyAsync(
            "swarm update --notify-after 2s --notify slack=http://127.0.0.1:8090/cgi-bin/hook "
            + $"--notify smtp://orch@example.test@{Switch}?from=orch@example.test&secret=smtp&to=ops@example.test");
        return $"{folder}/inbox";
    }

    /// <param name="expected">Shows that the output has the place of the value.</param>
    private static void AssertHidden(string name, string output, string expected)
    {
        var text = output.Replace("=\n", "", StringComparison.Ordinal); // quoted-printable breaks the lines of a mail
        TestContext.Current.TestOutputHelper!.WriteLine($"{name}: {text.Length} characters, {text.Split("${PASSWORD}").Length - 1} hidden");
        Assert.DoesNotMatch(Part, text);
        Assert.Contains(expected, text, StringComparison.Ordinal);
    }
}
