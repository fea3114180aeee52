namespace Orchestrator.Tests.Unit.Cli.Commands.Users;

public sealed class QuotaFlagTests
{
    private const string Ann = """
        {"ID":"1","Spec":{"Name":"ann","Role":"deployer","Stacks":["shop"],"Quota":{"MemoryBytes":1073741824,"Replicas":5}},
         "QuotaUse":{"Total":{"MemoryBytes":268435456},"UnlimitedServices":["shop_db"]}}
        """;

    [Theory]
    [InlineData("cpus=0.5,disk=1k", """{"MemoryBytes":1073741824,"NanoCPUs":500000000,"Replicas":5,"DiskBytes":1024}""")]
    [InlineData("memory=none", """{"Replicas":5}""")]
    [InlineData("none", "{}")]
    public async Task An_update_changes_only_the_keys_that_it_names(string value, string sent)
    {
        await using var engine = await FakeEngine.StartAsync();
        engine.On("GET /orch/users/ann", Ann).On("POST /orch/users/ann/update", "");
        Assert.Equal(0, (await engine.RunAsync("user", "update", "ann", "--quota", value)).Code);
        Assert.Contains($"\"Quota\":{sent}", engine.Calls[^1].Body, StringComparison.Ordinal);
    }

    [Fact]
    public async Task All_problems_of_the_flag_are_named_at_once()
    {
        await using var engine = await FakeEngine.StartAsync();
        var ran = await engine.RunAsync("user", "create", "--role", "deployer", "--quota", "ram=1g,cpus=x,replicas=1.5,disk=1q", "ann");
        Assert.Matches("'ram': use one of memory, cpus, replicas, disk; cpus: 'x'.*; replicas: '1.5'.*; disk: '1q'", ran.Error);
    }

    [Fact]
    public async Task The_list_gets_a_last_column_only_when_a_user_has_a_quota()
    {
        await using var engine = await FakeEngine.StartAsync();
        engine.On("GET /orch/users", """[{"ID":"2","Spec":{"Name":"eve"}}]""");
        Assert.Matches("LAST USE\n", (await engine.RunAsync("user", "ls")).Out);
        engine.On("GET /orch/users", $"[{Ann}]");
        Assert.Matches(
            "LAST USE +QUOTA\n.* memory 256MiB/1GiB, replicas 0/5; without limits: shop_db\n", (await engine.RunAsync("user", "ls")).Out);
    }
}
