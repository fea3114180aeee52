namespace Orchestrator.Tests.Acceptance.Setup;

/// <summary>The ways in which people log in to their servers.</summary>
public sealed class LoginTests
{
    /// <summary>
    /// Users with four shells, whose start-up files print without a line break. sudo's path lacks orch, as on RHEL, and ann needs her
    /// password. The socket's group has no members yet.
    /// </summary>
    private const string Users = """
        for shell in bash zsh fish tcsh; do
            home=/var/homes/$shell
            mkdir -p $home/.ssh $home/.config/fish
            useradd --no-create-home --home-dir $home --password '*' --shell "$(command -v $shell)" $shell
            cp /var/root/.ssh/authorized_keys $home/.ssh
            for file in .bashrc .zshenv .config/fish/config.fish .tcshrc; do echo 'printf "Welcome, HTTP fan"' >$home/$file; done
            chown -R $shell $home
            echo "$shell ALL=(ALL) NOPASSWD:ALL" >>/etc/sudoers.d/team
        done
        cp -r /var/homes/bash /var/homes/ann
        useradd --no-create-home --home-dir /var/homes/ann ann
        chown -R ann /var/homes/ann
        echo 'ann: pass word$' | chpasswd
        printf '%s\n' 'ann ALL=(ALL) ALL' 'Defaults secure_path=/usr/sbin:/usr/bin, env_keep+=DOTNET_ROOT' >>/etc/sudoers.d/team
        groupadd -f orch
        chgrp orch /run/orch/orch.sock
        """;

    /// <summary>Runs a command on a terminal, and types its further arguments at the prompts for a password.</summary>
    private static readonly string Typist = Checkout.At("tests/acceptance/Setup/Scripts/type-passwords");

    [Fact]
    public async Task Each_command_is_one_login_whatever_the_user_the_shell_and_the_way_there()
    {
        using var work = new ScratchFolder();
        await using var lab = await LabCluster.UpAsync(2, "--apart", "--no-firewall");
        var laptop = await Laptop.PrepareAsync(lab, work);
        var (shell, server) = (laptop.Shell, lab.Address("host1"));
        await laptop.OnAsync("host1", Users);
        await shell.RunAsync($"orch setup {Laptop.Unattended} --name shop fish@{server}");
        Assert.Equal(2, laptop.CountLogins("host1")); // the second one tries the saved context
        await WriteApplicationAsync(shell);

        foreach (var user in (string[])["root", "bash", "zsh", "fish", "tcsh"])
        {
            var before = laptop.CountLogins("host1");
            await shell.RunAsync($"orch -H ssh://{user}@{server} stack deploy -c stack.yml shop");
            await shell.WithInput(user).ShowsAsync($"orch -H ssh://{user}@{server} exec -i shop_web cat", $"^{user}$");
            await shell.ShowsAsync($"orch setup --dry-run --name {user}-context {user}@{server}", "Complete the cluster");
            Assert.Equal(before + 3, laptop.CountLogins("host1"));
        }

        await AsksForThePasswordAsync(shell, server);
        await shell.RunAsync($"sh -c 'printf \"Host hidden\\n HostName {server}\\n ProxyJump {lab.Address("host2")}\\n\" >>/var/root/.ssh/config'");
        await shell.ShowsAsync("orch -H ssh://zsh@hidden service ls", "shop_web");
        await StaysBelowTheLimitAsync(laptop, server);
    }

    private static Task<string> WriteApplicationAsync(CommandRunner shell) => shell.WithInput("""
        for name in web worker; do
            mkdir $name
            printf 'FROM busybox:latest\nRUN echo %s >/name\nCMD ["sleep", "1d"]\n' $name >$name/Dockerfile
        done
        echo 'services: {web: {build: web, init: true}, worker: {build: worker, init: true}}' >stack.yml
        """).RunAsync("sh -e");

    private static async Task AsksForThePasswordAsync(CommandRunner shell, string server)
    {
        await shell.RefusedAsync($"orch -H ssh://ann@{server} service ls", "sudo needs a password, but there is no terminal");
        await shell.ShowsAsync($"{Typist} 'orch -H ssh://ann@{server} service ls' wrong ' pass word$'", "try again.*shop_web");
        await shell.ShowsAsync($"{Typist} 'orch setup --yes --name ann ann@{server}' ' pass word$'", "The cluster is ready");
        await shell.ShowsAsync("orch service ls", "shop_web"); // setup has added her to the socket's group
    }

    /// <summary>ufw refuses the sixth connection in 30 seconds.</summary>
    private static async Task StaysBelowTheLimitAsync(Laptop laptop, string server)
    {
        await laptop.OnAsync("host1", "ufw limit 22/tcp; ufw --force enable");
        foreach (var command in (string[])["stack deploy -c stack.yml shop", "stack ps shop", "service logs shop_web", "problems --all"])
            await laptop.Shell.RunAsync($"orch {command}");
        await laptop.Shell.RunAsync($"ssh {server} true");
    }
}
