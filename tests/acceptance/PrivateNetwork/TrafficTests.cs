namespace Orchestrator.Tests.Acceptance.PrivateNetwork;

/// <summary>Requests to a virtual address, a published port and the proxy. Only those to the tasks of a lost host may fail.</summary>
public sealed class TrafficTests
{
    private const string Rotate = "swarm update --encrypt-rotate";

    [Fact]
    public async Task No_request_fails_through_updates_new_keys_a_cut_and_switching_the_encryption()
    {
        await using var lab = await EncryptedSite.UpAsync("--nat host2 --mtu host3=1280");
        await lab.EncryptAndDeployAsync("host2");
        await ChangeAsync(lab);

        // host2 needs the encryption.
        await lab.Orch().RunAsync("node update --availability drain host2");
        await lab.Orch("host2").EventuallyAsync("ps --quiet", "^$");
        await lab.Orch().EventuallyAsync("service ls --filter name=site_web", "3/3");
        await RunUnderLoadAsync(lab, "swarm update --encrypt=false");
        await RunUnderLoadAsync(lab, "swarm update --encrypt");
    }

    [Fact]
    public async Task No_request_fails_between_hosts_that_have_only_IPv6()
    {
        await using var lab = await EncryptedSite.UpAsync("--ipv6 only");
        await lab.EncryptAndDeployAsync();
        await ChangeAsync(lab);
    }

    private static async Task ChangeAsync(LabCluster lab)
    {
        await RunUnderLoadAsync(lab, "service update --force site_web");
        await RunUnderLoadAsync(lab, "service scale site_web=6", "service scale site_web=3");
        await RunUnderLoadAsync(lab, Rotate, Rotate, Rotate);
        await UnderLoadAsync(lab, "steady", 8082, async () =>
        {
            await lab.CutAsync("host3");
            await lab.Orch().EventuallyAsync("node ls", "host3 +Down");
            await lab.Orch().RunAsync(Rotate);
        });
        await UnderLoadAsync(lab, "web", 8081, async () =>
        {
            await Wait.SecondsAsync(3);
            await lab.HealAsync();
            await lab.Orch().EventuallyAsync("node ls", "host3 +Ready");
            await Wait.UntilAsync(() => lab.FetchesAsync("host1", "host3"));
        });
    }

    private static Task RunUnderLoadAsync(LabCluster lab, params string[] commands) => UnderLoadAsync(lab, "web", 8081, async () =>
    {
        foreach (var command in commands)
            await lab.Orch().RunAsync(command);
    });

    private static async Task UnderLoadAsync(LabCluster lab, string service, int port, Func<Task> change)
    {
        var client = await lab.ClientAsync("host1");
        var address = Assert.Single(await client.ResolveAsync(service, lab.State.Ipv6 is null ? "A" : "AAAA"));
        Repeater[] clients =
        [
            client.Network.Repeat($"http://{address}/"),
            lab.Network().Repeat($"http://{lab.Endpoint("host1", port)}/"),
            lab.Network().Repeat($"http://{lab.Endpoint("host1", 80)}/", $"{service}.test"),
        ];
        await Repeater.NoneFailsAsync(clients, change);
    }
}
