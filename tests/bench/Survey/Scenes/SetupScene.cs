namespace Orchestrator.Tests.Bench.Survey.Scenes;

/// <summary>A new cluster, from the switch of a lab over ssh. The servers have orch already.</summary>
internal static class SetupScene
{
    internal static Scene Create(int scale)
    {
        const string lab = "--root $PWD/lab --name survey-setup";
        var hosts = string.Join(' ', Enumerable.Range(1, scale).Select(n => $"host{n}"));
        var addresses = string.Join(' ', Enumerable.Range(1, scale).Select(n => $"root@192.168.201.{10 + n}"));
        var makeServer = Path.GetFullPath("tests/acceptance/Upgrade/Scripts/make-server");
        var apart = new SceneState($"""
            orch lab up {lab} {scale} --apart --no-firewall --subnet 192.168.201.0/24
            ssh-keygen -q -t ed25519 -N '' -f id_ed25519
            for host in switch {hosts}; do orch lab exec {lab} $host -- {makeServer} $PWD $host {OrchBinary.Path} {OrchBinary.Path}; done
            """);
        var setup = $"orch lab exec {lab} switch -- env -u ORCH_HOST -u DOCKER_HOST HOME=/var/root "
            + $"{OrchBinary.Path} setup --yes --program {OrchBinary.Path} {addresses}";
        return new(scale == 1 ? "one server" : $"{scale} servers", [new("setup", apart, setup) { To = new(""), IsLocal = true }])
        {
            Cleared = new($"orch lab down {lab}"),
        };
    }
}
