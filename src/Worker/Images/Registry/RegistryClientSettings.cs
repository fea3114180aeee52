using System.Collections.Immutable;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;
using Orchestrator.Shared.Hosting;
using Orchestrator.Shared.Model.Engine;
using Orchestrator.Shared.Rpc;
using Polly;

namespace Orchestrator.Worker.Images.Registry;

/// <summary>The settings for this host's calls to registries.</summary>
public sealed record RegistryClientSettings
{
    public RegistryOptions Options { get; init; } = new();
    public TimeProvider Time { get; init; } = TimeProvider.System;
    public ILogger Log { get; init; } = NullLogger.Instance;

    /// <summary>Returns the connector for a registry that is the cluster's own; null: it is another one.</summary>
    public Func<string, RpcConnect?> Cluster { get; init; } = _ => null;

    /// <summary>Returns the connector for the cluster's registry if it mirrors a registry; null: it does not.</summary>
    public Func<string, RpcConnect?> ClusterMirror { get; init; } = _ => null;

    /// <summary>Returns the connector for a member of the cluster, by its id and address; null: this host is in no cluster.</summary>
    public Func<string, string, RpcConnect>? Members { get; init; }

    /// <summary>Returns random numbers in [0, 1), which spread out repeated attempts.</summary>
    public Func<double> Jitter { get; init; } = () => 0;

    /// <summary>The delays between attempts.</summary>
    public Backoff Backoff { get; init; } = new() { First = TimeSpan.FromMilliseconds(500), Max = TimeSpan.FromSeconds(15) };

    /// <summary>The number of attempts in a row without progress after which a transfer fails; by default as the options say.</summary>
    public int Attempts { get => field > 0 ? field : Options.Attempts; init; }

    /// <summary>The longest <c>Retry-After</c> that a call waits for; with a longer one it fails.</summary>
    public TimeSpan MaxRetryAfter { get; init; } = TimeSpan.FromMinutes(1);

    /// <summary>The longest time to connect to a registry.</summary>
    public TimeSpan ConnectTimeout { get; init; } = TimeSpan.FromSeconds(10);

    /// <summary>
    /// The longest time to connect to a manager. It is short, so that a manager that is down does not hold up the registry.
    /// </summary>
    public TimeSpan MemberConnectTimeout { get; init; } = TimeSpan.FromSeconds(2);

    /// <summary>The time that a registry may send nothing before or during a response.</summary>
    public TimeSpan IdleTimeout { get; init; } = TimeSpan.FromSeconds(60);

    /// <summary>
    /// The time that a registry may take to respond after it has received content, which it may have to check and to copy.
    /// </summary>
    public TimeSpan StoreTimeout { get; init; } = TimeSpan.FromMinutes(10);

    /// <summary>Polly rejects a strategy without retries.</summary>
    internal bool HasRetries => Attempts > 1;

    /// <summary>Repeats calls that do not reach a registry, until <see cref="Attempts"/> in a row have failed.</summary>
    internal ResiliencePipeline UntilReached => !HasRetries ? ResiliencePipeline.Empty :
        new ResiliencePipelineBuilder { TimeProvider = Time }
        .AddRetry(new()
        {
            ShouldHandle = new PredicateBuilder().Handle<ImageException>(e => e.Fault == ImageFault.Unreachable),
            MaxRetryAttempts = Attempts - 1,
            DelayGenerator = a => ValueTask.FromResult<TimeSpan?>(RetryDelay(a.AttemptNumber + 1)),
        })
        .Build();

    /// <summary>The registry's endpoints for pulls, its mirrors included.</summary>
    internal ImmutableArray<RegistryEndpoint> ForPull(string domain) => OfCluster(domain)
        ?? [.. ClusterMirror(domain) is { } mirror ? [RegistryEndpoint.ForMirror(domain, mirror)] : ImmutableArray<RegistryEndpoint>.Empty,
            .. RegistryPlan.ForPull(domain, Options)];

    /// <summary>The registry's own endpoints.</summary>
    internal ImmutableArray<RegistryEndpoint> Own(string domain) => OfCluster(domain) ?? RegistryPlan.Own(domain, Options);

    private ImmutableArray<RegistryEndpoint>? OfCluster(string domain) =>
        Cluster(domain) is { } connect ? [new(domain, new Uri($"http://{domain}/"), Verified: true) { Cluster = connect }] : null;

    /// <summary>The delay after this many failures in a row.</summary>
    internal TimeSpan RetryDelay(int failures) => Backoff.Delay(failures, Jitter());
}
